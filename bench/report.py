# SPDX-License-Identifier: Apache-2.0
"""The figures of `bench/run`: kept in a file, and compared with the goals in tables."""
import json
import math
import pathlib
import statistics
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field

from brokers import PEERS, TIERED, TIERED_FLUSHING
from living import Figures
from rows import BEFORE, VARVE, Goal, Row, all_rows

# Beside these every ratio has a goal: to be on Varve's side.
TO_BEAT = (BEFORE, TIERED, TIERED_FLUSHING)
HIGHER_IS_BETTER = ("MB/s", "of parallel gets", "/ near", "rate / consumer's", "rate / MirrorMaker's")


@dataclass
class Results:
    # The rounds of each row, by the kind of brokers.
    rows: dict[str, dict[str, list[Figures]]] = field(default_factory=dict)
    # Records taken and MB/s, by brokers.
    warm_up: dict[str, list[tuple[int, float]]] = field(default_factory=dict)
    settings: dict[str, dict[str, object]] = field(default_factory=dict)

    @staticmethod
    def read(file: pathlib.Path | None) -> "Results":
        try:
            return Results(**json.loads(file.read_text())) if file and file.exists() else Results()
        except (TypeError, ValueError) as error:
            raise SystemExit(f"{file} has no results of this version of bench/run ({error}): name another file") from error

    def write(self, file: pathlib.Path | None) -> None:
        if file:
            draft = file.with_name(f"{file.name}.new")
            draft.write_text(json.dumps(asdict(self)))
            draft.replace(file)


@dataclass
class Comparison:
    row: str
    title: str
    goal: Goal
    # What the goal is about: the ratio, or Varve's own figure.
    value: float
    ours: str
    theirs: str = ""
    ratio: str = ""


def middle(rounds: list[Figures], figure: str) -> float:
    """The median; but costs per byte are those of all rounds together, because a segment or a deletion falls into only one."""
    if figure.endswith(("/GB", "/byte")) and "GB" in rounds[0]:
        return sum(r[figure] * r["GB"] for r in rounds) / sum(r["GB"] for r in rounds)
    return statistics.median(r[figure] for r in rounds)


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def spread(value: float, values: list[float]) -> str:
    return number(value) + (f" ({number(min(values))} to {number(max(values))})" if len(values) > 1 else "")


def summary(rounds: list[Figures], figure: str) -> str:
    return spread(middle(rounds, figure), [r[figure] for r in rounds])


def divided(ours: float, theirs: float) -> float:
    return ours / theirs if theirs else math.inf if ours else 1


def compare(name: str, row: Row, goal: Goal, kinds: dict[str, list[Figures]]) -> Iterator[Comparison]:
    figure = goal.figure
    having = {kind: kinds[kind] for kind in (VARVE, BEFORE, *PEERS) if kinds.get(kind) and figure in kinds[kind][0]}
    ours = having.pop(VARVE, None)
    if not ours:
        return
    own_goal = goal.limit and not goal.beside
    if own_goal or not having:
        yield Comparison(name, row.title, goal if own_goal else Goal(figure), middle(ours, figure), summary(ours, figure))
    for kind, theirs in having.items():
        on_our_side = ">= 1" if figure.endswith(HIGHER_IS_BETTER) else "<= 1"
        limit = goal.limit if kind == goal.beside else on_our_side if kind in TO_BEAT else ""
        ratio = divided(middle(ours, figure), middle(theirs, figure))
        yield Comparison(name, row.title, Goal(figure, limit, kind), ratio, summary(ours, figure), f"{kind} {summary(theirs, figure)}",
                         spread(ratio, [divided(a[figure], b[figure]) for a, b in zip(ours, theirs)]))


def comparisons(results: Results) -> list[Comparison]:
    return [line for name, row in all_rows().items() for goal in row.goals for line in compare(name, row, goal, results.rows.get(name, {}))]


def table(head: list[str], lines: list[list[str]]) -> None:
    print("\n".join("| " + " | ".join(line) + " |" for line in [head, ["---"] * len(head), *lines]), end="\n\n")


def show(results: Results) -> None:
    table(["what", "figure", "Varve", "beside", "ratio", "goal", "reached"],
          [[f"{line.title} (`{line.row}`)", line.goal.figure, line.ours, line.theirs, line.ratio, line.goal.limit,
            "" if not line.goal.limit else "yes" if line.goal.reached(line.value) else "**no**"] for line in comparisons(results)])
    table(["load", "brokers", "rounds", "figures"],
          [[name, kind, str(len(rounds)), "; ".join(f"{figure} {summary(rounds, figure)}" for figure in rounds[0])]
           for name, kinds in results.rows.items() for kind, rounds in kinds.items()])
    for brokers, settings in results.settings.items():
        taken = results.warm_up.get(brokers)
        print(f"- {brokers}{f', warmed up with {taken[-1][0] / 1e6:.1f} million records' if taken else ''}:",
              ", ".join(f"`{key}={value}`" for key, value in settings.items()))
