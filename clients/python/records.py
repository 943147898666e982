# SPDX-License-Identifier: Apache-2.0
"""What the Python checks write and expect."""
import os
import random
import sys
import time

COUNT = 500
START_MS = int(time.time() - 3600) * 1000
BOOTSTRAP = sys.argv[1]

# TLS and login with clients/run --secure: for librdkafka, and for the others.
CA = os.environ.get("CLIENT_CA")
RDKAFKA = {"log_level": 4} | ({
    "security.protocol": "SASL_SSL", "ssl.ca.location": CA, "sasl.mechanisms": "SCRAM-SHA-512",
    "sasl.username": os.environ["CLIENT_USER"], "sasl.password": os.environ["CLIENT_PASSWORD"],
} if CA else {})
SECURITY = {
    "security_protocol": "SASL_SSL", "sasl_mechanism": "SCRAM-SHA-512",
    "sasl_plain_username": os.environ["CLIENT_USER"], "sasl_plain_password": os.environ["CLIENT_PASSWORD"],
} if CA else {}


def topic(client):
    return f"{client}-{random.randrange(10**9)}"


def value(codec, i):
    return (f"{codec}-{i}-" + "x" * (i % 700)).encode()


def written(codec):
    return {str(i).encode(): value(codec, i) for i in range(COUNT)}


def time_of(key):
    return START_MS + 1000 * int(key)


def is_shared(assignments):
    """Whether each member has a partition, and each of two partitions has one member."""
    return all(assignments) and sorted(each.partition for owned in assignments for each in owned) == [0, 1]


def patience(*what):
    """Repeats a loop for a minute, then fails."""
    deadline = time.monotonic() + 60
    while True:
        check(time.monotonic() < deadline, "timed out:", *what)
        yield


def check(condition, *what):
    if not condition:
        sys.exit(" ".join(str(w) for w in what))
