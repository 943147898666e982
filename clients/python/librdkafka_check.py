# SPDX-License-Identifier: Apache-2.0
"""librdkafka by confluent-kafka: the checks of clients/README.md, with all acks and both kinds of group."""
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic, OffsetSpec

from records import BOOTSTRAP, RDKAFKA, check, is_shared, patience, time_of, topic, written

admin = AdminClient({**RDKAFKA, "bootstrap.servers": BOOTSTRAP})


def created(name, partitions=1, **config):
    admin.create_topics([NewTopic(name, partitions, config=config)])[name].result(30)
    return name


def produce(name, codec, acks):
    errors = []
    producer = Producer({
        **RDKAFKA, "bootstrap.servers": BOOTSTRAP, "compression.type": codec, "acks": acks,
        "enable.idempotence": acks == "all", "linger.ms": 5})
    for key, value in written(codec).items():
        producer.produce(name, value, key, timestamp=time_of(key), on_delivery=lambda error, _: error and errors.append(error))
        producer.poll(0)
    check(producer.flush(30) == 0 and not errors, codec, acks, "not delivered", errors[:1])


def member(name, group, protocol):
    consumer = Consumer({
        **RDKAFKA, "bootstrap.servers": BOOTSTRAP, "group.id": group, "group.protocol": protocol,
        "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([name])
    return consumer


def rebalance(name, protocol):
    def shared_by(*members):
        for _ in patience(protocol, "partitions shared by", len(members)):
            if is_shared([each.assignment() for each in members]):
                return
            for each in members:
                each.poll(0.1)

    first = member(name, f"{protocol}-{name}", protocol)
    shared_by(first)
    second = member(name, f"{protocol}-{name}", protocol)
    shared_by(first, second)
    second.close()
    shared_by(first)
    first.close()


def consume(name, group, protocol, expected):
    consumer = member(name, group, protocol)
    found = {}
    while len(found) < len(expected):
        message = consumer.poll(30)
        check(message is not None, "nothing came", name, len(found))
        check(message.error() is None, message.error())
        found[message.key()] = message.value()
    check(found == expected, "records differ", name)
    consumer.commit(asynchronous=False)
    consumer.close()


for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
    for acks in ("0", "1", "all"):
        name = created(topic("rdkafka"))
        produce(name, codec, acks)
        consume(name, f"group-{name}", "classic", written(codec))
    [at] = admin.list_offsets({TopicPartition(name, 0): OffsetSpec.for_timestamp(time_of(100))}).values()
    check(at.result(30).offset == 100, codec, "offset by time", at.result().offset)

name = created(topic("rdkafka"), 2, **{"max.message.bytes": "900000"})
produce(name, "zstd", "all")
for protocol in ("classic", "consumer"):
    consume(name, f"{protocol}-{name}", protocol, written("zstd"))
    committed = Consumer({**RDKAFKA, "bootstrap.servers": BOOTSTRAP, "group.id": f"{protocol}-{name}"}).committed(
        [TopicPartition(name, 0), TopicPartition(name, 1)], 30)
    check(sum(p.offset for p in committed) == len(written("zstd")), protocol, "committed", committed)
    rebalance(name, protocol)

resource = ConfigResource(ConfigResource.Type.TOPIC, name)
configs = admin.describe_configs([resource])[resource].result(30)
check(configs["max.message.bytes"].value == "900000", "config", configs["max.message.bytes"])
ends = admin.list_offsets({TopicPartition(name, p): OffsetSpec.latest() for p in (0, 1)})
check(sum(f.result(30).offset for f in ends.values()) == len(written("zstd")), "ends")
admin.create_partitions([NewPartitions(name, 3)])[name].result(30)
deleted = admin.delete_records([TopicPartition(name, 0, 10)])
check([f.result(30).low_watermark for f in deleted.values()] == [10], "low watermark")

# Transactions: every third one is aborted, offsets of a group are committed in the others.
producer = Producer({**RDKAFKA, "bootstrap.servers": BOOTSTRAP, "transactional.id": name})
producer.init_transactions(30)
reader = Consumer({**RDKAFKA, "bootstrap.servers": BOOTSTRAP, "group.id": f"in-transactions-{name}"})
kept = []
for i in range(30):
    producer.begin_transaction()
    values = [f"transaction {i} record {j}".encode() for j in range(3)]
    for value in values:
        producer.produce(name, value, partition=2)
    if i % 3 == 2:
        producer.flush(30)
        producer.abort_transaction(30)
    else:
        producer.send_offsets_to_transaction([TopicPartition(name, 2, i)], reader.consumer_group_metadata(), 30)
        producer.commit_transaction(30)
        kept += values
reader.close()
reader = Consumer({**RDKAFKA, "bootstrap.servers": BOOTSTRAP, "group.id": f"committed-{name}", "isolation.level": "read_committed",
                   "auto.offset.reset": "earliest"})
reader.assign([TopicPartition(name, 2)])
seen = []
while len(seen) < len(kept):
    message = reader.poll(30)
    check(message is not None and message.error() is None, "read_committed", len(seen), message)
    seen.append(message.value())
check(seen == kept and reader.poll(1) is None, "transactions: read something else than was committed")
reader.close()
reader = Consumer({**RDKAFKA, "bootstrap.servers": BOOTSTRAP, "group.id": f"in-transactions-{name}"})
committed = reader.committed([TopicPartition(name, 2)], 30)[0].offset
check(committed == 28, "offset committed in a transaction", committed)
reader.close()

admin.delete_topics([name])[name].result(30)
