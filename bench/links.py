# SPDX-License-Identifier: Apache-2.0
"""The rows `link` and `link-alone`: a link catches up with Kafka, beside a plain consumer and MirrorMaker 2."""
import contextlib
import json
import os
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

import living
from brokers import HEAP, HERE, HOME, JDK, ROOT, Clients, Cluster, cpu_s, free_ports
from living import GB, PARTITIONS, TOPIC, Figures, Sizes, at
from loads import RECORD

MIRRORED = f"source.{TOPIC}"


def call(url: str, method: str = "GET", body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, {"Content-Type": "application/json"}, method=method), timeout=60) as answer:
        return json.loads(answer.read() or "null")


def wait_for(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):  # not there yet
            if condition():
                return
        time.sleep(0.2)
    raise SystemExit(f"waited two minutes for {what}")


def has_first_records(target: Cluster, topic: str) -> bool:
    return all(view["highWatermark"] for view in call(f"http://127.0.0.1:{target.http[0]}/api/v1/topics/{topic}/storage")["partitions"])


class Link:
    name, topic = "link", TOPIC

    def __init__(self, source: Cluster, target: Cluster) -> None:
        self.url = f"http://127.0.0.1:{target.http[0]}/api/v1/links/bench"
        self.processes: list[subprocess.Popen[bytes]] = []
        subprocess.run([target.checkout / "bin/varve", "link", "create", "bench", "--from", f"127.0.0.1:{source.ports[0]}", "--topic", TOPIC,
                        "--set", f"retention.bytes={living.RETENTION_BYTES}", "--bootstrap", f"127.0.0.1:{target.ports[0]}"],
                       check=True, stdout=subprocess.DEVNULL)

    def pause(self) -> None:
        call(f"{self.url}/pause", "POST", {})

    def resume(self) -> None:
        call(f"{self.url}/resume", "POST", {})


class MirrorMaker:
    """Its connector for records in a standalone worker, which can be paused. It has a task for each core, and otherwise its defaults."""
    name, topic = "MirrorMaker", MIRRORED

    def __init__(self, source: Cluster, target: Cluster, stack: contextlib.ExitStack) -> None:
        libs = HOME / "mirror-maker"
        subprocess.run(["bash", "-ec", 'root=$0; . "$root/clients/jars.sh"; fetch_jars "$@"', ROOT, ROOT / "clients/mirror-maker/pom.xml", libs], check=True)
        listener, to = f"http://127.0.0.1:{free_ports(1)[0]}", f"127.0.0.1:{target.ports[0]}"
        self.url = f"{listener}/connectors/mirror"
        unchanged = "org.apache.kafka.connect.converters.ByteArrayConverter"
        files = {
            source.folder / "worker.properties": {
                "bootstrap.servers": to, "listeners": listener, "offset.storage.file.filename": source.folder / "offsets", "plugin.discovery": "service_load",
                "key.converter": unchanged, "value.converter": unchanged, "header.converter": unchanged},
            source.folder / "mirror.properties": {
                "name": "mirror", "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector", "tasks.max": os.cpu_count(), "topics": TOPIC,
                "source.cluster.alias": "source", "source.cluster.bootstrap.servers": f"127.0.0.1:{source.ports[0]}", "target.cluster.bootstrap.servers": to,
                "offset-syncs.topic.replication.factor": 1, "sync.topic.configs.enabled": "false", "sync.topic.acls.enabled": "false"}}
        for file, settings in files.items():
            file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        log = stack.enter_context(open(HOME / "mirror-maker.log", "w"))
        process = stack.enter_context(subprocess.Popen(
            [JDK / "bin/java", *HEAP.split(), "-XX:+UseG1GC", f"-Dlog4j2.configurationFile={HERE}/kafka/conf/log4j2.properties", "-cp", f"{libs}/*",
             "org.apache.kafka.connect.cli.ConnectStandalone", *files], stdout=log, stderr=log))
        stack.callback(process.kill)
        self.processes = [process]

    def pause(self) -> None:
        call(f"{self.url}/pause", "PUT")
        wait_for("MirrorMaker to pause", lambda: all(task["state"] == "PAUSED" for task in call(f"{self.url}/status")["tasks"]))

    def resume(self) -> None:
        call(f"{self.url}/resume", "PUT")


class Race:
    """Each Varve broker gets a Kafka broker as its source. A round writes a backlog there, which one after the other then reads."""

    def __init__(self, sizes: Sizes, with_mirror: bool) -> None:
        self.sizes, self.with_mirror = sizes, with_mirror
        self.stack = contextlib.ExitStack()
        self.sources: dict[str, tuple[Cluster, list[Link | MirrorMaker]]] = {}

    @contextlib.contextmanager
    def surroundings(self) -> Iterator[dict[str, str]]:
        with self.stack:
            yield {}

    def prepare(self, clients: Clients, target: Cluster) -> None:
        data = target.folder.parent
        source = self.stack.enter_context(Cluster(f"kafka-source-of-{target.name}", 1, data, data, ROOT, {}))
        living.create(clients, source, retention_bytes=-1)
        copiers: list[Link | MirrorMaker] = [Link(source, target)]
        wait_for("the link's first records", lambda: has_first_records(target, TOPIC))
        if self.with_mirror:
            living.create(clients, target, MIRRORED)
            clients.run("arrival", **at(target, MIRRORED), records=PARTITIONS)
            copiers.append(MirrorMaker(source, target, self.stack))
            clients.end()
        self.sources[target.name] = source, copiers
        for copier in copiers:
            copier.pause()
        time.sleep(2)  # until the fetches under way are answered
        end = time.monotonic() + self.sizes.warm_up_s
        for records in range(0, self.sizes.warm_up_records, self.sizes.round_records):
            if time.monotonic() < end:
                rates = {name: round(value) for name, value in self.round(clients, target).items() if name.endswith("MB/s")}
                print(f"warm-up {target.name}: {records + self.sizes.round_records:,} records, {rates}", file=sys.stderr)

    def round(self, clients: Clients, target: Cluster) -> Figures:
        source, copiers = self.sources[target.name]
        records = self.sizes.round_records
        living.check_room(target, records)
        clients.run("trim", **at(source))
        clients.run("produce", **at(source), records=records, bytes=RECORD)
        os.sync()
        used_s = cpu_s([clients.process])
        figures = {"consumer MB/s": living.mb_s(clients.run("consume", **at(source), records=records)),
                   "consumer CPU s/GB": (cpu_s([clients.process]) - used_s) / records / RECORD * GB}
        for copier in copiers:
            figures |= {f"{copier.name} {name}": value for name, value in self.catch_up(clients, source, target, copier).items()}
        figures["rate / consumer's"] = figures["link MB/s"] / figures["consumer MB/s"]
        if self.with_mirror:
            figures["rate / MirrorMaker's"] = figures["link MB/s"] / figures["MirrorMaker MB/s"]
            figures["CPU / MirrorMaker's with its target"] = figures["link CPU s/GB"] / figures["MirrorMaker CPU s/GB"]
            figures["CPU / MirrorMaker's alone"] = figures["link CPU s/GB"] / figures["MirrorMaker alone CPU s/GB"]
        return figures | {"GB": records * RECORD / GB}

    def catch_up(self, clients: Clients, source: Cluster, target: Cluster, copier: Link | MirrorMaker) -> Figures:
        """The rate counts until the last record can be read, and the costs until the archive is drained."""
        def counters() -> Figures:
            return {"CPU s/GB": cpu_s([*target.processes, *copier.processes]) * GB,
                    **({"alone CPU s/GB": cpu_s(copier.processes) * GB} if copier.processes else {}),
                    "source's CPU s/GB": source.cpu_s() * GB, "bucket bytes/byte": target.metric("varve_bucket_sent_bytes_total")}

        clients.run("arrival", **at(target, copier.topic), records=self.sizes.round_records)
        before = counters()
        copier.resume()
        answer = clients.end()
        copier.pause()
        living.drain(clients, target, copier.topic)
        costs = {name: (count - before[name]) / answer["records"] / RECORD for name, count in counters().items()}
        time.sleep(1)  # as after the first pause
        return {"MB/s": living.mb_s(answer), **costs}
