# SPDX-License-Identifier: Apache-2.0
"""Brokers of Varve and of stock Kafka 4.3.1 on this machine, what they use of it, and the clients that load them."""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import socket
import struct
import subprocess
import time
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent
HOME = pathlib.Path(os.environ.get("BENCH_HOME", pathlib.Path.home() / ".cache/varve-bench"))
KAFKA = "4.3.1"
HEAP = "-Xms1g -Xmx1g"
SHIPPED, FLUSHING, TIERED, TIERED_FLUSHING = PEERS = ("kafka", "kafka-fsync", "kafka-tiered", "kafka-tiered-fsync")
# Both sides look at retention this often, and keep what it removes this long.
RETENTION_CHECK_MS = 2_000
WINDOW_MS = 5_000
# With --tls: where the brokers' certificate is.
TLS = None


def find_jdk():
    """A JDK 25 or newer, as bin/varve looks for one; both sides run on it."""
    homes = [os.environ.get("JAVA_HOME", "/"), pathlib.Path(shutil.which("java") or "/").resolve().parent.parent]
    for home in map(pathlib.Path, [*homes, *sorted(pathlib.Path("/usr/lib/jvm").glob("*"))]):
        release = (home / "release").read_text() if (home / "release").exists() else ""
        version = re.search(r'JAVA_VERSION="(\d+)', release)
        if version and int(version[1]) >= 25 and (home / "bin/javac").exists():
            return home
    raise SystemExit("no JDK 25 found: set JAVA_HOME")


JDK = find_jdk()


def free_ports(count):
    sockets = [socket.socket() for _ in range(count)]
    for s in sockets:
        s.bind(("127.0.0.1", 0))
    ports = [s.getsockname()[1] for s in sockets]
    for s in sockets:
        s.close()
    return ports


def free_memory_bytes() -> int:
    return int(re.findall(r"MemAvailable: *(\d+)", pathlib.Path("/proc/meminfo").read_text())[0]) * 1024


def cpu_s(processes) -> float:
    total = 0
    for process in processes:
        fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
        total += int(fields[11]) + int(fields[12])
    return total / os.sysconf("SC_CLK_TCK")


def kafka_jars():
    """Kafka's broker as it is released, and the test jar with its local tiered storage, fetched once."""
    libs = HOME / "libs"
    if not (libs / f"kafka-storage-{KAFKA}-test.jar").exists():
        subprocess.run([ROOT / "mvnw", "-q", "-B", "-f", HERE / "kafka/pom.xml", f"-Dkafka.version={KAFKA}",
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                        f"-DoutputDirectory={libs}", "-DincludeScope=runtime"], check=True)
    return f"{libs}/*"


class Cluster:
    """One or more brokers of one kind: started empty, stopped and deleted at the end of a `with`.

    They are called as one of PEERS (fsync: a flush before each answer, as Varve does it; tiered: closed segments are copied
    to the bucket's folder), or as one likes: then they are Varve, as the checkout has it. `more` are settings for Varve."""

    def __init__(self, name, size, data, bucket, checkout, more):
        self.name, self.size, self.checkout, self.more = name, size, checkout, more
        self.folder = data / name
        self.bucket = bucket / name / "bucket"
        ports = free_ports(4 * size)
        self.ports, self.peers, self.http, self.tls = (ports[n * size:(n + 1) * size] for n in range(4))
        self.bootstrap = ",".join(f"127.0.0.1:{port}" for port in (self.tls if TLS else self.ports))
        self.processes = [None] * size

    @property
    def is_varve(self):
        return not self.name.startswith("kafka")

    @property
    def is_tiered(self) -> bool:
        return self.name in (TIERED, TIERED_FLUSHING)

    def __enter__(self):
        self.delete()
        formatting = []
        for node in range(self.size):
            folder = self.folder / str(node + 1)
            folder.mkdir(parents=True)
            (folder / "server.properties").write_text(self.properties(node))
            if not self.is_varve:
                with open(folder / "out.log", "w") as log:
                    formatting.append(subprocess.Popen([*self.kafka("kafka.tools.StorageTool", "-XX:TieredStopAtLevel=1"), "format", "-t",
                                                        "MkU3OEVBNTcwNTJENDM2Qg", "-c", folder / "server.properties"], stdout=log, stderr=log))
        try:
            if any([process.wait() for process in formatting]):
                raise SystemExit(f"{self.name} could not format its folders:\n{self.logs()}")
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        # Kafka's last broker waits for a quorum that is gone. Varve stops in order, so that a profiler in it writes its file.
        if not self.is_varve:
            for process in filter(None, self.processes):
                process.kill()
        self.stop()
        self.delete()

    def delete(self) -> None:
        for folder in (self.folder, self.bucket):
            shutil.rmtree(folder, ignore_errors=True)

    def logs(self) -> str:
        return "".join((self.folder / str(node + 1) / "out.log").read_text()[-2000:] for node in range(self.size))

    def pids(self) -> str:
        return ",".join(str(process.pid) for process in self.processes)

    def settings(self) -> dict[str, object]:
        """What differs from the defaults, apart from addresses and folders."""
        settings: dict[str, object] = {"default.replication.factor": 3, "min.insync.replicas": 2} if self.size > 1 else {}
        settings["group.initial.rebalance.delay.ms"] = 0
        if self.is_varve:
            settings |= self.more
            if "`restore.window.ms`" not in (self.checkout / "docs/configuration.md").read_text():  # an older checkout
                settings.pop("restore.window.ms", None)
            return settings
        settings |= {"log.retention.check.interval.ms": RETENTION_CHECK_MS, "log.segment.delete.delay.ms": WINDOW_MS}
        if self.size == 1:
            settings |= {"offsets.topic.replication.factor": 1, "share.coordinator.state.topic.replication.factor": 1,
                         "share.coordinator.state.topic.min.isr": 1}
        if self.name in (FLUSHING, TIERED_FLUSHING):
            settings["log.flush.interval.messages"] = 1
        if self.is_tiered:
            settings |= {"remote.log.storage.system.enable": "true",
                         "remote.log.storage.manager.class.name": "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                         "remote.log.manager.task.interval.ms": 2_000, "remote.log.metadata.manager.listener.name": "PLAINTEXT",
                         "rlmm.config.remote.log.metadata.topic.replication.factor": self.size,
                         "rlmm.config.remote.log.metadata.topic.min.isr": min(2, self.size)}
        return settings

    def properties(self, node):
        kafka, peer = f"PLAINTEXT://127.0.0.1:{self.ports[node]}", f"127.0.0.1:{self.peers[node]}"
        peers = ",".join(f"{n + 1}@127.0.0.1:{port}" for n, port in enumerate(self.peers))
        settings = {"node.id": node + 1, "log.dirs": self.folder / str(node + 1) / "data", **self.settings()}
        if TLS:
            kafka += f",SSL://127.0.0.1:{self.tls[node]}"
            settings |= {"ssl.keystore.type": "PEM", "ssl.keystore.location": TLS / "keystore.pem"}
        if self.is_varve:
            settings |= {"listeners": kafka, "raft.listener": peer, "http.listener": f"127.0.0.1:{self.http[node]}",
                         "archive.bucket": self.more.get("archive.bucket", f"file://{self.bucket}")}
            settings |= {"cluster.seeds": peers} if self.size > 1 else {}
        else:
            settings |= {"process.roles": "broker,controller", "controller.quorum.voters": peers, "controller.listener.names": "CONTROLLER",
                         "listeners": f"{kafka},CONTROLLER://{peer}", "advertised.listeners": kafka,
                         "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT"}
            settings |= {"rsm.config.dir": self.bucket} if self.is_tiered else {}
        return "".join(f"{key}={value}\n" for key, value in settings.items())

    def kafka(self, main, *options):
        return [JDK / "bin/java", *HEAP.split(), *options, "-XX:+UseG1GC", f"-Dlog4j2.configurationFile={HERE}/kafka/conf/log4j2.properties", "-cp", kafka_jars(), main]

    def start(self):
        """Starts those that do not run, and returns when all name each other. Gives the seconds until the first answer."""
        began = time.monotonic()
        options = f"{HEAP} {os.environ.get('VARVE_JVM_OPTS', '')}"
        for node, process in enumerate(self.processes):
            if process and process.poll() is None:
                continue
            folder = self.folder / str(node + 1)
            if self.is_varve:
                command = [f"{self.checkout}/bin/varve", "server", "start", "--config"]
            else:
                command = self.kafka("kafka.Kafka")
            with open(folder / "out.log", "a") as log:
                self.processes[node] = subprocess.Popen([*command, folder / "server.properties"], stdout=log, stderr=log,
                                                        env={**os.environ, "VARVE_JAVA_HOME": str(JDK), "VARVE_JVM_OPTS": options})
        first = None
        for port in self.ports:
            while (known := brokers_known(port)) < self.size:
                first = first or (time.monotonic() - began if known else None)
                if time.monotonic() - began > 120 or any(p.poll() is not None for p in self.processes):
                    raise SystemExit(f"{self.name} did not start:\n{self.logs()}")
                time.sleep(0.005)
            first = first or time.monotonic() - began
        return first

    def stop(self):
        running = [process for process in self.processes if process]
        for process in running:
            process.terminate()
        for process in running:
            try:
                process.wait(30)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def cpu_s(self):
        return cpu_s(self.processes)

    def metric(self, name):
        """Of Varve, summed over all shards and brokers."""
        pages = [urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics").read().decode() for port in self.http]
        return sum(float(line.split()[-1]) for page in pages for line in page.splitlines() if line.startswith(name))

    def heap_mb(self):
        """Live heap of the first broker, after a full collection."""
        pid = str(self.processes[0].pid)
        subprocess.run([JDK / "bin/jcmd", pid, "GC.run"], check=True, stdout=subprocess.DEVNULL)
        info = subprocess.run([JDK / "bin/jcmd", pid, "GC.heap_info"], check=True, capture_output=True, text=True).stdout
        return int(info.split("used ")[1].split("K")[0]) / 1024


@contextlib.contextmanager
def certificates(folder):
    """Makes brokers and clients use TLS."""
    global TLS
    shutil.rmtree(folder, ignore_errors=True)
    subprocess.run([ROOT / "bin/varve", "cert", "broker", "bench", "--host", "127.0.0.1", "--folder", folder], check=True, stdout=subprocess.DEVNULL)
    TLS = folder / "bench"
    yield
    shutil.rmtree(folder)


def brokers_known(port):
    """How many brokers the one at this port names: Metadata version 7, for no topic; 0 while it does not answer."""
    request = struct.pack(">hhih", 3, 7, 1, 5) + b"bench" + struct.pack(">i?", 0, False)
    try:
        with socket.create_connection(("127.0.0.1", port), 1) as connection:
            connection.settimeout(5)
            connection.sendall(struct.pack(">i", len(request)) + request)
            answer = connection.recv(12, socket.MSG_WAITALL)
            return struct.unpack(">i", connection.recv(4, socket.MSG_WAITALL))[0] if len(answer) == 12 else 0
    except (OSError, struct.error):
        return 0


class Clients:
    """One process with all clients: the class Load has the commands. The manifest of Varve's jar names their libraries."""

    def __enter__(self):
        self.process = subprocess.Popen(
            [JDK / "bin/java", "-Xms1g", "-Xmx1g", "-XX:+UseParallelGC", *([f"-Dca={TLS}/ca.crt"] if TLS else []), f"-Dlogback.configurationFile={HERE}/kafka/conf/logback-quiet.xml",
             "-cp", ROOT / "cli/target/varve.jar", HERE / "src/main/java/io/varve/bench/Load.java"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        return self

    def __exit__(self, *_):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait()

    def run(self, command, **arguments):
        self.begin(command, **arguments)
        return self.end()

    def begin(self, command, **arguments):
        self.command = " ".join([command, *(f"{key}={value}" for key, value in arguments.items())])
        self.process.stdin.write(self.command + "\n")
        self.process.stdin.flush()

    def end(self):
        answer = self.process.stdout.readline()
        figures = {key: float(value) for key, value in (pair.split("=") for pair in answer.split())}
        if not figures or figures.get("failed"):
            raise SystemExit(f"the clients failed: {self.command}: {answer}")
        return figures


@contextlib.contextmanager
def on_processors(processes, processors):
    """Keeps processes to some processors, as if the others were other machines."""
    def move(processors):
        for process in processes:
            for thread in os.listdir(f"/proc/{process.pid}/task"):
                with contextlib.suppress(ProcessLookupError):  # it has ended
                    os.sched_setaffinity(int(thread), processors)

    move(processors)
    yield
    move(os.sched_getaffinity(0))
