# SPDX-License-Identifier: Apache-2.0
"""The rows of `bench/run`: their brokers, loads and goals."""
import contextlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import partial

import acks
import far
import links
import living
import loads
import pages
from brokers import FLUSHING, PEERS, SHIPPED, Clients, Cluster
from living import Figures, Sizes

VARVE, BEFORE = "varve", "before"

Step = Callable[[Clients, Cluster], object]


@dataclass(frozen=True)
class Goal:
    """A figure of Varve, divided by that of the brokers `beside` when there are any. Without a limit it is only shown."""
    figure: str
    limit: str = ""
    beside: str | None = None

    def reached(self, value: float) -> bool:
        sign, number = self.limit.split()
        return value >= float(number) if sign == ">=" else value <= float(number)


@dataclass(eq=False)
class Brokers:
    """Brokers that several rows share, and what happens after their start."""
    size: int
    prepare: Step
    settings: Mapping[str, object] = field(default_factory=dict)
    # Runs around the brokers, and gives more settings.
    surroundings: Callable[[], contextlib.AbstractContextManager[dict[str, str]]] = lambda: contextlib.nullcontext({})
    label: str = ""


class WarmUp(Enum):
    """What the brokers go through once, before the first row that needs it."""
    BULK = auto()
    QUIET = auto()


@dataclass
class Row:
    title: str
    brokers: Brokers
    load: Callable[[Clients, Cluster], Figures]
    goals: list[Goal]
    # The kinds of Kafka that can run it. Another checkout of Varve runs every row.
    peers: tuple[str, ...] = ()
    warm_up: WarmUp | None = None
    prepare: Step | None = None
    rounds: int | None = None
    only_when_named: bool = False


ONE, THREE = (Brokers(size, living.create, living.SETTINGS) for size in (1, 3))
MANY = Brokers(1, loads.a_thousand_partitions, label="idle")
COLD = Brokers(1, loads.only_in_the_bucket, loads.COLD, label="cold")
FAR = Brokers(1, far.prepare, far.SETTINGS, far.bucket, "far")
HELD = [Brokers(size, acks.prepare, {}, far.bucket, "acks") for size in (1, 3)]
CROWDS = {f"pages-{shape}-{size}": Brokers(size, partial(pages.prepare, topics=topics), {}, far.bucket, "pages")
          for size in (1, 3) for shape, topics in (("topics", pages.MANY), ("partitions", 1))}


def beside_kafka(sizes: Sizes) -> dict[str, Row]:
    produce = partial(living.bulk, sizes=sizes, command="produce")
    once = Goal("bucket bytes/byte", "<= 1.2")
    latencies = [Goal("p50 ms"), Goal("p99 ms")]
    quiet = [Goal("% of a core", "<= 0.8", SHIPPED), *latencies]
    warm = partial(Row, peers=PEERS, warm_up=WarmUp.BULK)
    return {
        "produce-1": warm("produce, one broker", ONE, produce, [Goal("MB/s", ">= 1.0", SHIPPED), Goal("CPU s/GB", "<= 1.2", SHIPPED), once]),
        "tail": warm("consume while it is written", ONE, partial(living.bulk, sizes=sizes, command="both"),
                     [Goal("MB/s", ">= 1.0", SHIPPED), Goal("CPU s/GB", "<= 1.0", SHIPPED)]),
        "re-read": warm("consume from the start", ONE, partial(living.read_again, sizes=sizes),
                        [Goal("MB/s", ">= 1.0", SHIPPED), Goal("CPU s/GB", "<= 1.0", SHIPPED)], prepare=partial(living.write_to_read_again, sizes=sizes)),
        "no-linger": warm("10,000 records/s without linger", ONE, partial(living.paced, records=80_000, rate=10_000),
                          [Goal("p50 ms", "<= 0.15", FLUSHING), Goal("p99 ms", "<= 0.5", FLUSHING)]),
        "round-trip": warm("one record at a time, end to end", ONE, partial(loads.round_trip, records=500),
                           [Goal("p50 ms", "<= 0.5", FLUSHING), Goal("p99 ms", "<= 0.5", FLUSHING)]),
        "flushes-1": Row("flushes, one broker", ONE, loads.flushes_per_commit, [Goal("flushes per commit")], rounds=1),
        "partitions-200": warm("200 partitions, 2,000 records/s", ONE, partial(living.paced, records=16_000, rate=2_000, topic="wide", partitions=200),
                               [Goal("p99 ms", "<= 0.1", FLUSHING)], prepare=partial(living.create, topic="wide", partitions=200)),
        "quiet-start": Row("3 replicas, 200 records/s and a reader, the first minute", THREE, partial(living.quiet, rate=200, seconds=60),
                           [Goal("% of a core"), *latencies], PEERS, rounds=1),
        "produce-3": warm("produce, three brokers, 3 replicas", THREE, produce, [Goal("MB/s", ">= 1.2", SHIPPED), Goal("CPU s/GB", "<= 0.9", SHIPPED), once]),
        **{f"quiet-{rate}": Row(f"3 replicas, {rate:,} records/s and a reader", THREE, partial(living.quiet, rate=rate, seconds=sizes.round_s),
                                quiet, PEERS, WarmUp.QUIET) for rate in (2_000, 200)},
        "flushes-3": Row("flushes, three brokers", THREE, loads.flushes_per_commit, [Goal("flushes per commit")], rounds=1),
        "cold-read": Row("cold sequential read", COLD, loads.cold_read, [Goal("of parallel gets", ">= 0.8")]),
        "cold-readers": Row("one record at a time beside 1,000 readers from the start", COLD, loads.beside_cold_readers, [Goal("p99 beside / alone", "<= 1.2")]),
        "idle": Row("idle, 1,000 partitions", MANY, loads.idle, [Goal("% of a core", "<= 1"), Goal("live heap MB", "<= 64")], (SHIPPED,), rounds=1),
        "restart": Row("restart, 1,000 partitions", MANY, loads.restart, [Goal("first answer s", "<= 2")], (SHIPPED,)),
    }


def when_named() -> dict[str, Row]:
    row = partial(Row, only_when_named=True)
    # With --beside a checkout that takes no ticks, such as 040ad4eb.
    ticks = [Goal("p99 ms", "<= 1.1", BEFORE), Goal("p99.9 ms", "<= 1.5", BEFORE)]
    return {
        "far-read": row("old records from a far bucket", FAR, far.read,
                        [Goal(f"{case}: {ms} ms / near", ">= 0.9") for case in far.CASES for ms in far.DISTANCES_MS]),
        **{f"ack-plain-{brokers.size}": row(f"archive.before.ack, {brokers.size} broker(s)", brokers, acks.plain, [Goal("send_p99_ms", "<= 250")])
           for brokers in HELD},
        **{f"ack-commit-{brokers.size}": row(f"the same with transactions, {brokers.size} broker(s)", brokers, acks.commits, [Goal("commit_p99_ms", "<= 250")])
           for brokers in HELD},
        **{name: row("the console with 10,000 partitions and groups", brokers, pages.measure,
                     [Goal("slowest median ms", "<= 300"), Goal("worst ms", "<= 300"), Goal("failed pages", "<= 0")], rounds=1)
           for name, brokers in CROWDS.items()},
        **{name: row(f"{rate:,} records/s on three brokers, over three ticks", THREE, partial(living.paced, records=15 * rate, rate=rate),
                     ticks, warm_up=WarmUp.BULK) for name, rate in (("ticks", 1_000), ("ticks-slow", 100))},
        "failover-kill": row("leader gets SIGKILL", THREE, partial(loads.failover, how="KILL"), [Goal("stall s", "<= 3")]),
        "failover-term": row("leader gets SIGTERM", THREE, partial(loads.failover, how="TERM"), [Goal("stall s", "<= 2")]),
    }


def link_row(sizes: Sizes, with_mirror: bool) -> Row:
    race = links.Race(sizes, with_mirror)
    beside_mirror = [Goal("rate / MirrorMaker's", ">= 1"), Goal("CPU / MirrorMaker's with its target", "<= 0.5"), Goal("CPU / MirrorMaker's alone")]
    return Row("a link catches up", Brokers(1, race.prepare, living.SETTINGS, race.surroundings, "link"), race.round,
               [Goal("rate / consumer's", ">= 0.8"), *(beside_mirror if with_mirror else [])], only_when_named=True)


def all_rows(sizes: Sizes = Sizes()) -> dict[str, Row]:
    """In the order in which they run on their brokers."""
    return beside_kafka(sizes) | when_named() | {"link": link_row(sizes, with_mirror=True), "link-alone": link_row(sizes, with_mirror=False)}
