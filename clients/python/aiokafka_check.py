# SPDX-License-Identifier: Apache-2.0
"""aiokafka: the checks of clients/README.md."""
import asyncio
import ssl

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.admin import AIOKafkaAdminClient, NewPartitions, NewTopic
from aiokafka.admin.config_resource import ConfigResource, ConfigResourceType

from records import BOOTSTRAP, CA, SECURITY, check, is_shared, patience, time_of, topic, written

TLS = {**SECURITY, "ssl_context": ssl.create_default_context(cafile=CA)} if CA else {}
CLIENT = {"bootstrap_servers": BOOTSTRAP, **TLS}


def member(name, **more):
    return AIOKafkaConsumer(name, **CLIENT, group_id=f"group-{name}", auto_offset_reset="earliest",
                            enable_auto_commit=False, heartbeat_interval_ms=200, **more)


async def write_and_read(codec):
    name = topic("aiokafka")
    partition = TopicPartition(name, 0)
    async with AIOKafkaProducer(**CLIENT, compression_type=codec, enable_idempotence=True) as producer:
        sent = [await producer.send(name, value, key, timestamp_ms=time_of(key)) for key, value in written(codec).items()]
        check([(await f).offset for f in sent] == list(range(len(sent))), codec, "offsets")
    async with member(name) as consumer:
        found = {}
        while len(found) < len(sent):
            record = await asyncio.wait_for(consumer.getone(), 30)
            found[record.key] = record.value
        check(found == written(codec), codec, "records differ")
        await consumer.commit()
        check(await consumer.committed(partition) == len(sent), codec, "committed")
        at = await consumer.offsets_for_times({partition: time_of(100)})
        check(at[partition].offset == 100, codec, "offset by time", at)


async def create_and_alter(admin, name):
    await admin.create_topics([NewTopic(name, 1, len((await admin.describe_cluster())["brokers"]))])
    await admin.create_partitions({name: NewPartitions(2)})
    resource = ConfigResource(ConfigResourceType.TOPIC, name, {"max.message.bytes": "900000"})
    await admin.alter_configs([resource])
    described = await admin.describe_configs([resource])
    check("'900000'" in str(described), "config", described)


async def rebalance(name):
    async def shared_by(*members):
        for _ in patience("partitions shared by", len(members)):
            if is_shared([each.assignment() for each in members]):
                return
            await members[0].getmany(timeout_ms=100)

    async with member(name) as first:
        await shared_by(first)
        async with member(name) as second:
            await shared_by(first, second)
        await shared_by(first)


async def transactions(name):
    other = TopicPartition(name, 1)
    async with AIOKafkaProducer(**CLIENT, transactional_id=name) as producer:
        await producer.begin_transaction()
        await producer.send_and_wait(name, b"aborted", partition=0)
        await producer.abort_transaction()
        async with producer.transaction():
            await producer.send_and_wait(name, b"committed", partition=0)
            await producer.send_offsets_to_transaction({other: 7}, f"group-{name}")
    async with member(name, isolation_level="read_committed") as consumer:
        record = await asyncio.wait_for(consumer.getone(), 30)
        check(record.value == b"committed", "read_committed reads", record)
        for _ in patience("offsets of the transaction"):
            if await consumer.committed(other) == 7:
                break


def print_tasks() -> None:
    """Says what each task waits for. Most calls of aiokafka have no time limit."""
    for task in asyncio.all_tasks():
        step = task.get_coro()
        while frame := getattr(step, "cr_frame", None):
            print(task.get_name(), frame.f_code.co_filename, frame.f_lineno, frame.f_code.co_name, flush=True)
            step = step.cr_await


async def main():
    asyncio.get_running_loop().call_later(60, print_tasks)
    for codec in (None, "gzip", "snappy", "lz4", "zstd"):
        await write_and_read(codec)
    name = topic("aiokafka")
    admin = AIOKafkaAdminClient(**CLIENT)
    await admin.start()
    await create_and_alter(admin, name)
    await rebalance(name)
    await transactions(name)
    await admin.delete_topics([name])
    check(name not in await admin.list_topics(), "the deleted topic is listed")
    await admin.close()


asyncio.run(main())
