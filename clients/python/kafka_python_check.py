# SPDX-License-Identifier: Apache-2.0
"""kafka-python, 2.0 and newer: the checks of clients/README.md."""
import threading

import kafka
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition
from kafka.admin import ConfigResource, ConfigResourceType, NewPartitions, NewTopic

from records import BOOTSTRAP, CA, SECURITY, check, is_shared, patience, time_of, topic, written

CLIENT = {"bootstrap_servers": BOOTSTRAP, **SECURITY, "ssl_cafile": CA}


def member(name, **more):
    return KafkaConsumer(name, **CLIENT, group_id=f"group-{name}", auto_offset_reset="earliest",
                         enable_auto_commit=False, consumer_timeout_ms=30000, heartbeat_interval_ms=200, **more)


def write_and_read(codec):
    name = topic("kafka-python")
    partition = TopicPartition(name, 0)
    producer = KafkaProducer(**CLIENT, compression_type=codec, acks="all")
    sent = [producer.send(name, value, key, timestamp_ms=time_of(key)) for key, value in written(codec).items()]
    producer.flush(30)
    check([f.get(30).offset for f in sent] == list(range(len(sent))), codec, "offsets")
    producer.close()

    consumer = member(name)
    found = {}
    for record in consumer:
        found[record.key] = record.value
        if len(found) == len(sent):
            break
    check(found == written(codec), codec, "records differ", len(found))
    consumer.commit()
    check(consumer.committed(partition) == len(sent), codec, "committed")
    at = consumer.offsets_for_times({partition: time_of(100)})
    check(at[partition].offset == 100, codec, "offset by time", at)
    consumer.close()


def create_and_alter(admin, name):
    admin.create_topics([NewTopic(name, 1, len(admin.describe_cluster()["brokers"]))])
    admin.create_partitions({name: NewPartitions(2)})
    admin.alter_configs([ConfigResource(ConfigResourceType.TOPIC, name, {"max.message.bytes": "900000"})])
    described = admin.describe_configs([ConfigResource(ConfigResourceType.TOPIC, name)])
    check("'900000'" in str(described), "config", described)


class Member(threading.Thread):
    """Polls on its own thread, because a poll waits until all members have joined."""

    def __init__(self, name):
        super().__init__(daemon=True)
        self.consumer, self.owned, self.leaving = member(name), set(), False
        self.start()

    def run(self):
        while not self.leaving:
            self.consumer.poll(1000)
            self.owned = self.consumer.assignment()
        self.consumer.close()

    def leave(self):
        self.leaving = True
        self.join()


def rebalance(name):
    def shared_by(*members):
        for _ in patience("partitions shared by", len(members)):
            if is_shared([each.owned for each in members]):
                return
            members[0].join(0.1)

    first = Member(name)
    shared_by(first)
    second = Member(name)
    shared_by(first, second)
    second.leave()
    shared_by(first)
    first.leave()


def transactions(name):
    other = TopicPartition(name, 1)
    producer = KafkaProducer(**CLIENT, transactional_id=name)
    producer.init_transactions()
    producer.begin_transaction()
    producer.send(name, b"aborted", partition=0).get(30)
    producer.abort_transaction()
    producer.begin_transaction()
    producer.send(name, b"committed", partition=0).get(30)
    producer.send_offsets_to_transaction({other: OffsetAndMetadata(7, "", -1)}, f"group-{name}")
    producer.commit_transaction()
    producer.close()

    consumer = member(name, isolation_level="read_committed")
    record = next(consumer)
    check(record.value == b"committed", "read_committed reads", record)
    check(consumer.committed(other) == 7, "offsets of the transaction")
    consumer.close()


def main():
    for codec in (None, "gzip", "snappy", "lz4", "zstd"):
        write_and_read(codec)
    name = topic("kafka-python")
    admin = KafkaAdminClient(**CLIENT)
    create_and_alter(admin, name)
    rebalance(name)
    if not kafka.__version__.startswith("2.0."):  # which has no transactions
        transactions(name)
    admin.delete_topics([name])
    check(name not in admin.list_topics(), "the deleted topic is listed")
    admin.close()


main()
