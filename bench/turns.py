# SPDX-License-Identifier: Apache-2.0
"""Starts the brokers of each row, warms them up, and gives each kind its turns."""
import argparse
import contextlib
import fcntl
import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator

import living
from brokers import PEERS, ROOT, Clients, Cluster
from living import Figures, Sizes
from report import Results, number
from rows import BEFORE, VARVE, Brokers, Row, WarmUp

LOCKED_S = 240
QUIET_WARM_UP_RATE = 2_000


def say(*words: object) -> None:
    print(time.strftime("%H:%M:%S"), *words, file=sys.stderr, flush=True)


def runs_on(row: Row, kind: str) -> bool:
    return kind not in PEERS or kind in row.peers


def label(brokers: Brokers, kind: str) -> str:
    return f"{kind}, {brokers.size} broker{'s' if brokers.size > 1 else ''}{f', {brokers.label}' if brokers.label else ''}"


class Turns:
    def __init__(self, options: argparse.Namespace, sizes: Sizes, results: Results, clients: Clients) -> None:
        self.options, self.sizes, self.results, self.clients = options, sizes, results, clients
        self.lock = open(options.lock, "a") if options.lock else None
        self.locked_at: float | None = None

    def measure(self, rows: dict[str, Row], kinds: list[str]) -> None:
        for brokers in dict.fromkeys(row.brokers for row in rows.values()):
            sharing = {name: row for name, row in rows.items() if row.brokers is brokers}
            needed = [kind for kind in kinds if any(runs_on(row, kind) for row in sharing.values())]
            for first in range(0, len(needed), self.options.at_once):
                with contextlib.ExitStack() as stack:
                    clusters = [self.start(brokers, kind, stack) for kind in needed[first:first + self.options.at_once]]
                    self.run_rows(sharing, clusters)

    def start(self, brokers: Brokers, kind: str, stack: contextlib.ExitStack) -> Cluster:
        say(f"starting {label(brokers, kind)}")
        settings = {**brokers.settings, **stack.enter_context(brokers.surroundings())}
        checkout = self.options.beside if kind == BEFORE else ROOT
        cluster: Cluster = stack.enter_context(Cluster(kind, brokers.size, self.options.data, self.options.bucket, checkout, settings))
        say(f"{kind}: pids {cluster.pids()}, files in {cluster.folder}")
        self.results.settings[label(brokers, kind)] = cluster.settings()
        brokers.prepare(self.clients, cluster)
        return cluster

    def run_rows(self, rows: dict[str, Row], clusters: list[Cluster]) -> None:
        warmed: set[tuple[str, WarmUp | None]] = set()
        for name, row in rows.items():
            taking_part = [cluster for cluster in clusters if runs_on(row, cluster.name)]
            for cluster in taking_part:
                with self.undisturbed():
                    if (cluster.name, row.warm_up) not in warmed:
                        warmed.add((cluster.name, row.warm_up))
                        self.warm(row, cluster)
                    if row.prepare:
                        row.prepare(self.clients, cluster)
            if taking_part:
                with self.profiler(name, taking_part):
                    self.run_rounds(name, row, taking_part)

    def warm(self, row: Row, cluster: Cluster) -> None:
        if row.warm_up is WarmUp.BULK:
            living.stagger(self.clients, cluster)
            say(f"{cluster.name}: the partitions are filled")
            line = self.results.warm_up[label(row.brokers, cluster.name)] = []
            for records, mb_s in living.warm_up(self.clients, cluster, self.sizes):
                line.append((records, mb_s))
                say(f"warm-up {cluster.name}: {records:,} records, MB/s={number(mb_s)}")
        elif row.warm_up is WarmUp.QUIET and self.sizes.quiet_warm_up_s:
            figures = living.quiet(self.clients, cluster, QUIET_WARM_UP_RATE, self.sizes.quiet_warm_up_s)
            say(f"quiet warm-up {cluster.name}: % of a core={number(figures['% of a core'])}")

    def run_rounds(self, name: str, row: Row, clusters: list[Cluster]) -> None:
        rounds: dict[str, list[Figures]] = {cluster.name: [] for cluster in clusters}
        for count in range(row.rounds or self.options.rounds):
            first = count % len(clusters)
            with self.undisturbed():
                for cluster in clusters[first:] + clusters[:first]:
                    figures = row.load(self.clients, cluster)
                    rounds[cluster.name].append(figures)
                    say(name, f"{cluster.name}:", "; ".join(f"{key}={number(value)}" for key, value in figures.items()))
            self.results.rows.setdefault(name, {}).update({kind: list(done) for kind, done in rounds.items()})
            self.results.write(self.options.results)

    @contextlib.contextmanager
    def profiler(self, row: str, clusters: list[Cluster]) -> Iterator[None]:
        """With --profile: the command runs during the rounds of Varve, and is then interrupted."""
        profilers = [subprocess.Popen(["bash", "-c", self.options.profile], stdout=sys.stderr, env={**os.environ, "PIDS": cluster.pids(), "ROW": row})
                     for cluster in clusters if self.options.profile and cluster.name == VARVE]
        try:
            yield
        finally:
            for process in profilers:
                process.send_signal(signal.SIGINT)
                process.wait()

    @contextlib.contextmanager
    def undisturbed(self) -> Iterator[None]:
        """With --lock: nobody else who takes it measures at the same time. They get their turn every few minutes."""
        if self.lock and not self.locked_at:
            fcntl.flock(self.lock, fcntl.LOCK_EX)
            self.locked_at = time.monotonic()
        yield
        if self.lock and self.locked_at and time.monotonic() - self.locked_at > LOCKED_S:
            fcntl.flock(self.lock, fcntl.LOCK_UN)
            self.locked_at = None
