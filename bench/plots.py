# SPDX-License-Identifier: Apache-2.0
"""The figures of a run as two SVG files."""
import math
from xml.sax.saxutils import escape

import report

COLOURS = {"varve": "#1f6feb", "kafka": "#8b949e", "kafka-fsync": "#d29922", "kafka-tiered": "#8250df", "kafka-tiered-fsync": "#bf3989", "before": "#2da44e"}
STYLE = "<style>text{font:13px sans-serif;fill:#57606a}.h{font-weight:bold}</style>"


def text(x, y, words, anchor="start", kind=""):
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" class="{kind}">{escape(words)}</text>'


def write(file, width, height, parts):
    file.write_text(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}">{STYLE}'
                    '<rect width="100%" height="100%" fill="#fff"/>' + "\n".join(parts) + "</svg>\n")


def ratios(results):
    """A bar for each ratio that has a goal, on a logarithmic scale, and a line where the goal is."""
    rows = [(f"{line.row}: {line.goal.figure} beside {line.goal.beside}", line.goal, line.value)
            for line in report.comparisons(results) if line.goal.beside and line.goal.limit and line.value > 0]
    left, width, step = 430, 400, 26
    low, high = -6, 3

    def x(value):
        return left + width * (min(max(math.log2(value), low), high) - low) / (high - low)

    parts = [text(10, 20, "Varve divided by Kafka; the line is the goal", kind="h")]
    for power in range(low, high + 1):
        parts.append(text(x(2 ** power), 42, f"{2 ** power:g}" if power >= 0 else f"1/{2 ** -power}", "middle"))
    for number, (title, goal, value) in enumerate(rows):
        y = 52 + number * step
        start, end = sorted((x(1), x(value)))
        colour = "#2da44e" if goal.reached(value) else "#cf222e"
        limit = x(float(goal.limit.split()[1]))
        parts += [text(left - 10, y + 14, title, "end"),
                  f'<rect x="{start:.0f}" y="{y}" width="{max(end - start, 1):.0f}" height="18" fill="{colour}"/>',
                  f'<path d="M{limit:.0f} {y - 2}v22" stroke="#000" stroke-width="2"/>', text(left + width + 15, y + 14, f"{value:.2f}")]
    return 900, 60 + len(rows) * step, parts


def warm_up(results):
    """MB/s by the records that the brokers have taken: one line a kind, solid for one broker, dashed for three."""
    lines = {brokers: [(records / 1e6, mb_s) for records, mb_s in line] for brokers, line in results.warm_up.items() if line}
    most = max(x for line in lines.values() for x, _ in line)
    top = max(y for line in lines.values() for _, y in line) * 1.1
    parts = [text(10, 20, "MB/s by million records taken so far", kind="h"), '<path d="M50 40v300h600" fill="none" stroke="#57606a"/>',
             text(45, 50, f"{top:.0f}", "end"), text(45, 340, "0", "end"), text(650, 358, f"{most:g}", "end")]
    for number, (brokers, line) in enumerate(lines.items()):
        kind, size = brokers.split(", ")
        points = " ".join(f"{50 + 600 * x / most:.1f},{340 - 300 * y / top:.1f}" for x, y in line)
        pen = f'stroke="{COLOURS[kind]}" stroke-width="2"' + (' stroke-dasharray="6 4"' if not size.startswith("1 ") else "")
        y = 60 + number * 22
        parts += [f'<polyline points="{points}" fill="none" {pen}/>', f'<path d="M670 {y - 4}h30" {pen}/>',
                  text(708, y, brokers)]
    return 960, 370, parts


def draw(folder, results):
    folder.mkdir(parents=True, exist_ok=True)
    write(folder / "ratios.svg", *ratios(results))
    if any(results.warm_up.values()):
        write(folder / "warm-up.svg", *warm_up(results))
