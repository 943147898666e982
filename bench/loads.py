# SPDX-License-Identifier: Apache-2.0
"""The loads of `bench/run` that have topics of their own. Each load runs once for a cluster and returns its figures by name."""
import contextlib
import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Mapping

from brokers import RETENTION_CHECK_MS, Clients, Cluster, on_processors

RECORD = 1024

# Deleted topics leave the disks at once, as Kafka's do: a run writes more than there is room for.
DELETING = {"archive.topic.undelete.ms": 0, "archive.delete.grace.ms": 1000, "log.retention.check.interval.ms": RETENTION_CHECK_MS}


@contextlib.contextmanager
def topic(clients, cluster, partitions):
    """For loads that measure no cost: it is deleted afterwards."""
    at = {"to": cluster.bootstrap, "topic": f"load-{time.monotonic_ns()}"}
    clients.run("create", **at, partitions=partitions, replicas=cluster.size)
    yield at | {"partitions": partitions}
    clients.run("delete", **at)


def mb_s(answer, records):
    return records * RECORD / 1e6 / answer["seconds"]


# Only to fill topics, never in a measurement.
FILLING = {"bytes": RECORD, "batch": 131072}


def round_trip(clients, cluster, records):
    with topic(clients, cluster, 1) as at:
        answer = clients.run("roundtrip", **at, records=records, bytes=100, linger=0)
    return {"p50 ms": answer["p50"], "p99 ms": answer["p99"]}


def flushes_per_commit(clients, cluster):
    """Calls of fsync and fdatasync on each broker, by strace, for each frame that it writes. No figure where strace may not look."""
    if not shutil.which("strace"):
        return {}
    with tempfile.NamedTemporaryFile("r") as counts, topic(clients, cluster, 8) as at:
        pids = [word for process in cluster.processes for word in ("-p", str(process.pid))]
        frames = cluster.metric("varve_shard_log_frames_total")
        tracer = subprocess.Popen(["strace", "-f", "-c", "-e", "trace=fsync,fdatasync", "-o", counts.name, *pids], stderr=subprocess.DEVNULL)
        clients.run("produce", **at, records=6_000, bytes=RECORD, rate=2_000, linger=0, spread=8)
        tracer.send_signal(signal.SIGINT)
        tracer.wait()
        frames = cluster.metric("varve_shard_log_frames_total") - frames
        calls = [int(line.split()[3]) for line in counts if line.split()[-1:] in (["fsync"], ["fdatasync"])]
        return {"flushes per commit": sum(calls) / frames} if calls and frames else {}


def a_thousand_partitions(clients, cluster):
    for number in range(10):
        clients.run("create", to=cluster.bootstrap, topic=f"idle-{number}", partitions=100, replicas=cluster.size)
    time.sleep(15)


def idle(_, cluster):
    """After three minutes: before, the compilers of the JVM still work on what the start and the new topics have run."""
    time.sleep(180)
    cpu_s = cluster.cpu_s()
    time.sleep(20)
    return {"% of a core": (cluster.cpu_s() - cpu_s) / 20 * 100, "live heap MB": cluster.heap_mb()}


def restart(_, cluster):
    cluster.stop()
    return {"first answer s": cluster.start()}


COLD = DELETING | {"archive.segment.bytes": 64 << 20, "archive.segment.age.ms": 5000, "log.local.retention.ms": 1000}


def only_in_the_bucket(clients: Clients, cluster: Cluster, topics: Mapping[str, tuple[int, int]] | None = None) -> None:
    """Writes topics, each with its partitions and records, and waits until local disk has dropped them."""
    topics = topics or {"cold": (1, 400_000)}
    for name, (partitions, records) in topics.items():
        at = {"to": cluster.bootstrap, "topic": name, "partitions": partitions}
        clients.run("create", **at, replicas=1)
        clients.run("produce", **at, records=records, **FILLING)
    storages = [f"http://127.0.0.1:{cluster.http[0]}/api/v1/topics/{name}/storage" for name in topics]
    deadline = time.monotonic() + 180
    while time.monotonic() < deadline:
        if all(partition["hotStartOffset"] == partition["highWatermark"]
               for storage in storages for partition in json.load(urllib.request.urlopen(storage))["partitions"]):
            return
        time.sleep(0.5)
    raise SystemExit("local disk still has records that it should have dropped")


def cold_read(clients, cluster):
    figures = clients.run("cold", bucket=f"file://{cluster.bucket}", topic="cold", parallel=4)
    answer = clients.run("consume", to=cluster.bootstrap, topic="cold", partitions=1, records=400_000)
    return {"of parallel gets": figures["cold"] / figures["parallel"], "of single gets": figures["cold"] / figures["single"],
            "MB/s": figures["cold"], "MB/s, with a cache on disk": figures["cached"], "MB/s of a consumer": mb_s(answer, 400_000)}


def beside_cold_readers(clients, cluster):
    """One record at a time, alone and beside a thousand who read from the start. These have processors of their own: they stand for other machines."""
    processors = sorted(os.sched_getaffinity(0))
    half = max(1, len(processors) // 2)
    with topic(clients, cluster, 1) as at, Clients() as readers, on_processors([*cluster.processes, clients.process], processors[:half]), \
            on_processors([readers.process], processors[half:] or processors):
        write = {**at, "records": 2_000, "bytes": 100, "linger": 5}
        clients.run("roundtrip", **write | {"records": 200})
        alone = clients.run("roundtrip", **write)
        readers.begin("readers", to=f"127.0.0.1:{cluster.ports[0]}", topic="cold", clients=1000, seconds=25)
        time.sleep(5)  # until all are connected
        beside = clients.run("roundtrip", **write)
        answer = readers.end()
    return {"p99 beside / alone": beside["p99"] / alone["p99"], "p50 ms alone": alone["p50"], "p50 ms": beside["p50"],
            "p99 ms alone": alone["p99"], "p99 ms": beside["p99"], "MB/s of the readers": answer["bytes"] / 1e6 / answer["seconds"]}


def failover(clients, cluster, how):
    with topic(clients, cluster, 1) as at:
        stall_s = clients.run("failover", **at, pids=cluster.pids(), signal=how)["stall_s"]
        cluster.start()
        # until it has caught up and may be the next leader
        time.sleep(8)
    return {"stall s": stall_s}
