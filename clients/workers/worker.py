# SPDX-License-Identifier: Apache-2.0
"""The worker of clients/workers/run with librdkafka."""

import sys
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer


def answer(producer: Producer, request: Message) -> None:
    """Returns when the result is acknowledged."""
    errors: list[KafkaError | None] = []
    while None not in errors:
        try:
            producer.produce("app-librdkafka", request.value(), on_delivery=lambda error, _: errors.append(error))
        except KafkaException as refused:
            print("sends again:", refused, flush=True)
            producer.poll(0.1)
        producer.flush()


def work(bootstrap: str) -> None:
    producer = Producer({"bootstrap.servers": bootstrap, "linger.ms": 20, "reconnect.backoff.max.ms": 1000})
    consumer = Consumer({
        "bootstrap.servers": bootstrap, "group.id": "librdkafka", "auto.offset.reset": "earliest",
        "enable.auto.commit": False, "heartbeat.interval.ms": 500, "reconnect.backoff.max.ms": 1000,
        "debug": "broker,cgrp",
    })
    consumer.subscribe(["app-requests"])
    while True:
        request = consumer.poll(0.1)
        if request is None:
            continue
        if request.error():
            print("polls again:", request.error(), flush=True)
            continue
        answer(producer, request)
        try:
            consumer.commit(request, asynchronous=False)
        except KafkaException as refused:
            print("commit failed:", refused, flush=True)


if __name__ == "__main__":
    threading.Thread(target=work, args=[sys.argv[1]], daemon=True).start()
    sys.stdin.read()
