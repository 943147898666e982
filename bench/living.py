# SPDX-License-Identifier: Apache-2.0
"""Loads on a topic that lives as long as its brokers, with segments, retention and the restore window at work."""
import contextlib
import json
import os
import pathlib
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass

import loads
from brokers import WINDOW_MS, Clients, Cluster, free_memory_bytes
from loads import RECORD

Figures = dict[str, float]

GB = 1e9
TOPIC, PARTITIONS = "living", 8
SEGMENT_BYTES = 128 << 20
RETENTION_BYTES = 64 << 20
# In a full batch of the default size, a record takes 13 bytes more than its value.
SEGMENT_RECORDS = SEGMENT_BYTES // (RECORD + 13)
WARM_UP_SLICE = 500_000
DRAIN_LIMIT_S = 120
SETTINGS = loads.DELETING | {"restore.window.ms": WINDOW_MS}


@dataclass(frozen=True)
class Sizes:
    """A round, and the warm-up, end at their records or at their time, whichever comes first."""
    round_records: int = 8 * SEGMENT_RECORDS
    round_s: int = 20
    warm_up_records: int = 10_000_000
    warm_up_s: int = 180
    quiet_warm_up_s: int = 120


def at(cluster: Cluster, topic: str = TOPIC, partitions: int = PARTITIONS) -> dict[str, object]:
    return {"to": cluster.bootstrap, "topic": topic, "partitions": partitions}


def create(clients: Clients, cluster: Cluster, topic: str = TOPIC, partitions: int = PARTITIONS, retention_bytes: int = RETENTION_BYTES) -> None:
    configs = f"segment.bytes:{SEGMENT_BYTES},retention.bytes:{retention_bytes}" + (",remote.storage.enable:true" if cluster.is_tiered else "")
    clients.run("create", **at(cluster, topic, partitions), replicas=cluster.size, configs=configs)


def stagger(clients: Clients, cluster: Cluster) -> None:
    """Fills each partition to another level, as in an old topic. Otherwise one round would get eight segments and the next none."""
    for partition in range(1, PARTITIONS):
        clients.run("produce", **at(cluster), partition=partition, records=partition * SEGMENT_RECORDS // PARTITIONS, bytes=RECORD, batch=512 << 10)


def check_room(cluster: Cluster, records: int) -> None:
    """A bucket on a RAM disk must not take the machine's last memory. Records may go there twice."""
    if cluster.bucket.is_relative_to("/dev/shm") and free_memory_bytes() < min(2 * records * RECORD, 4 * GB) + GB:
        raise SystemExit(f"memory is nearly full, and the bucket of {cluster.name} has {stored_bytes(cluster.bucket) / GB:.1f} GB: "
                         "put it on a disk with --bucket")


def warm_up(clients: Clients, cluster: Cluster, sizes: Sizes) -> Iterator[tuple[int, float]]:
    """Brokers run for months; the first minutes of a JVM say little about that. Yields the records so far, and the last MB/s."""
    end, records = time.monotonic() + sizes.warm_up_s, 0
    while records < sizes.warm_up_records and (left_s := round(end - time.monotonic())) > 0:
        check_room(cluster, WARM_UP_SLICE)
        answer = clients.run("produce", **at(cluster), records=min(WARM_UP_SLICE, sizes.warm_up_records - records), bytes=RECORD, seconds=left_s)
        records += int(answer["records"])
        yield records, mb_s(answer)


def is_drained(clients: Clients, cluster: Cluster, topic: str, partitions: int) -> bool:
    """Whether Varve's journals have all records, and no partition has a whole segment outside the bucket's segments."""
    due = SEGMENT_BYTES // (RECORD + 9)  # no record is smaller
    if not cluster.is_varve:
        return not cluster.is_tiered or clients.run("tiered", **at(cluster, topic, partitions))["waiting"] <= due
    views = [view for port in cluster.http
             for view in json.load(urllib.request.urlopen(f"http://127.0.0.1:{port}/api/v1/topics/{topic}/storage"))["partitions"]]

    def end(partition: int, *names: str) -> int:
        """Only the leader knows how far the journals go."""
        return max(int(view[name]) for view in views if view["partition"] == partition for name in names)

    return all(end(p, "journaledEndOffset") >= end(p, "highWatermark") and end(p, "highWatermark") - end(p, "archivedEndOffset", "logStartOffset") <= due
               for p in range(partitions))


def drain(clients: Clients, cluster: Cluster, topic: str = TOPIC, partitions: int = PARTITIONS) -> None:
    """Only waits. A flush would write small segments that a running cluster does not write."""
    deadline = time.monotonic() + DRAIN_LIMIT_S
    while not is_drained(clients, cluster, topic, partitions):
        if time.monotonic() > deadline:
            raise SystemExit(f"{cluster.name} has not archived the topic {topic} in {DRAIN_LIMIT_S} s:\n{cluster.logs()}")
        time.sleep(0.5)


def written_bytes(folder: pathlib.Path) -> int:
    """By the whole disk, from /proc/diskstats: a process's own counter is up to 200 times too high on kernels with large folios."""
    device = os.stat(folder).st_dev
    with open("/proc/diskstats") as disks:
        for fields in map(str.split, disks):
            if (int(fields[0]), int(fields[1])) == (os.major(device), os.minor(device)):
                return int(fields[9]) * 512
    return 0


def stored_bytes(folder: pathlib.Path) -> int:
    total = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # retention took it
                total += os.stat(f"{parent}/{name}").st_size
    return total


def counters(clients: Clients, cluster: Cluster, topic: str, partitions: int) -> Figures:
    """Bytes so far, by the name of the figure that they give."""
    os.sync()
    counts: Figures = {"disk bytes/byte": written_bytes(cluster.folder)}
    if cluster.is_varve:
        counts["bucket bytes/byte"] = cluster.metric("varve_bucket_sent_bytes_total")
    elif cluster.is_tiered:
        counts["tiered bytes/byte"] = clients.run("tiered", **at(cluster, topic, partitions))["copied"] * RECORD
        if counts["tiered bytes/byte"] and stored_bytes(cluster.bucket) < SEGMENT_BYTES / 2:
            raise SystemExit(f"{cluster.name} says that it has copied segments, but {cluster.bucket} has none")
    return counts


def mb_s(answer: Figures) -> float:
    return answer["records"] * RECORD / 1e6 / answer["seconds"]


def costed(clients: Clients, cluster: Cluster, command: str, topic: str = TOPIC, partitions: int = PARTITIONS, **load: object) -> Figures:
    """Runs a load, and counts what it costs from a drained archive to a drained archive."""
    drain(clients, cluster, topic, partitions)
    before = counters(clients, cluster, topic, partitions)
    cpu_s = cluster.cpu_s()
    answer = clients.run(command, **at(cluster, topic, partitions), bytes=RECORD, **load)
    ended = time.monotonic()
    drain(clients, cluster, topic, partitions)
    cpu_s, drain_s = cluster.cpu_s() - cpu_s, time.monotonic() - ended
    size = answer["records"] * RECORD
    figures = {"MB/s": mb_s(answer), "CPU s/GB": cpu_s / size * GB}
    figures |= {name: (count - before[name]) / size for name, count in counters(clients, cluster, topic, partitions).items()}
    figures |= {name: answer[key] for name, key in (("p50 ms", "p50"), ("p99 ms", "p99"), ("p99.9 ms", "p999")) if key in answer}
    return figures | {"GB": size / GB, "drain s": drain_s, "GB in the bucket": stored_bytes(cluster.bucket) / GB}


def bulk(clients: Clients, cluster: Cluster, sizes: Sizes, command: str) -> Figures:
    """As fast as the brokers take it, with the producer's default settings."""
    check_room(cluster, sizes.round_records)
    return costed(clients, cluster, command, records=sizes.round_records, seconds=sizes.round_s, step=SEGMENT_RECORDS)


def paced(clients: Clients, cluster: Cluster, records: int, rate: int, topic: str = TOPIC, partitions: int = PARTITIONS) -> Figures:
    """Without linger, to each partition in turn."""
    return costed(clients, cluster, "produce", topic, partitions, records=records, rate=rate, linger=0, spread=partitions)


def write_to_read_again(clients: Clients, cluster: Cluster, sizes: Sizes) -> None:
    create(clients, cluster, "kept", retention_bytes=-1)
    clients.run("produce", **at(cluster, "kept"), records=sizes.round_records, bytes=RECORD)


def read_again(clients: Clients, cluster: Cluster, sizes: Sizes) -> Figures:
    return costed(clients, cluster, "consume", "kept", records=sizes.round_records)


def quiet(clients: Clients, cluster: Cluster, rate: int, seconds: int) -> Figures:
    """Single records and a group's consumer. Processor time counts only while both run steadily, as the archive then does."""
    clients.run("trickle", **at(cluster), rate=rate, bytes=RECORD, seconds=seconds)
    cpu_s, began = cluster.cpu_s(), time.monotonic()
    clients.end()
    share = (cluster.cpu_s() - cpu_s) / (time.monotonic() - began)
    answer = clients.end()
    return {"% of a core": share * 100, "p50 ms": answer["p50"], "p99 ms": answer["p99"]}
