// SPDX-License-Identifier: Apache-2.0
// KafkaJS: the checks of clients/README.md, with both codecs that it has.
const { EventEmitter, once } = require('node:events');
const { Kafka, CompressionTypes, ConfigResourceTypes, logLevel } = require('kafkajs');

const login = { mechanism: 'scram-sha-512', username: process.env.CLIENT_USER, password: process.env.CLIENT_PASSWORD };
const secure = login.username ? { ssl: true, sasl: login } : {};
const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.ERROR, ...secure });
const admin = kafka.admin();
const count = 500;
const startMs = Date.now() - 3600000;

function check(condition, ...what) {
  if (!condition) throw new Error(what.join(' '));
}

async function createTopic() {
  const topic = `kafkajs-${Math.floor(Math.random() * 1e9)}`;
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: true });
  return topic;
}

async function member(topic) {
  const consumer = kafka.consumer({ groupId: `group-${topic}`, heartbeatInterval: 200, maxWaitTimeInMs: 200 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  return consumer;
}

async function read(consumer, wanted) {
  const found = [];
  await new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`read ${found.length} of ${wanted}`)), 60000).unref();
    consumer.run({
      eachMessage: async ({ message }) => {
        found.push(`${message.offset} ${message.key} ${message.value}`);
        if (found.length === wanted) resolve();
      },
    }).catch(reject);
  });
  return found;
}

async function writeAndRead(codec) {
  const topic = await createTopic();
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const messages = [...Array(count).keys()].map((i) => ({ key: `${i}`, value: `value ${i}`, timestamp: `${startMs + 1000 * i}` }));
  await producer.send({ topic, compression: codec, acks: -1, messages });
  await producer.disconnect();

  const groupId = `group-${topic}`;
  const consumer = await member(topic);
  const found = await read(consumer, count);
  await consumer.commitOffsets([{ topic, partition: 0, offset: `${count}` }]);
  await consumer.disconnect();
  found.forEach((line, i) => check(line === `${i} ${i} value ${i}`, 'record differs', line));
  const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] });
  check(committed.partitions[0].offset === `${count}`, 'committed', committed.partitions[0].offset);
  const [end] = await admin.fetchTopicOffsets(topic);
  check(end.high === `${count}`, 'end', end.high);
  const [at] = await admin.fetchTopicOffsetsByTimestamp(topic, startMs + 100000);
  check(at.offset === '100', 'offset by time', at.offset);
}

async function alter(topic) {
  await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
  const resource = { type: ConfigResourceTypes.TOPIC, name: topic };
  await admin.alterConfigs({ resources: [{ ...resource, configEntries: [{ name: 'max.message.bytes', value: '900000' }] }] });
  const { resources } = await admin.describeConfigs({ resources: [{ ...resource, configNames: ['max.message.bytes'] }] });
  check(resources[0].configEntries[0].configValue === '900000', 'config', JSON.stringify(resources));
}

async function rebalance(topic) {
  const joins = new EventEmitter();
  async function join() {
    const joined = { consumer: await member(topic), owned: [] };
    joined.consumer.on(joined.consumer.events.GROUP_JOIN, ({ payload }) => {
      joined.owned = payload.memberAssignment[topic] ?? [];
      joins.emit('join');
    });
    await joined.consumer.run({ eachMessage: async () => {} });
    return joined;
  }
  async function sharedBy(...members) {
    const signal = AbortSignal.timeout(60000);
    while (members.some(({ owned }) => !owned.length) || `${members.flatMap(({ owned }) => owned).sort()}` !== '0,1') {
      await once(joins, 'join', { signal });
    }
  }
  const first = await join();
  await sharedBy(first);
  const second = await join();
  await sharedBy(first, second);
  await second.consumer.disconnect();
  await sharedBy(first);
  await first.consumer.disconnect();
}

async function transactions(topic) {
  const groupId = `offsets-${topic}`;
  const producer = kafka.producer({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const aborted = await producer.transaction();
  await aborted.send({ topic, messages: [{ partition: 0, value: 'aborted' }] });
  await aborted.abort();
  const committed = await producer.transaction();
  await committed.send({ topic, messages: [{ partition: 0, value: 'committed' }] });
  await committed.sendOffsets({ consumerGroupId: groupId, topics: [{ topic, partitions: [{ partition: 0, offset: '7' }] }] });
  await committed.commit();
  await producer.disconnect();

  const consumer = await member(topic);
  const [first] = await read(consumer, 1);
  await consumer.disconnect();
  check(first === '2 null committed', 'read_committed reads', first);
  const [{ partitions }] = await admin.fetchOffsets({ groupId });
  check(partitions[0].offset === '7', 'offsets of the transaction', partitions[0].offset);
}

async function main() {
  await admin.connect();
  await writeAndRead(CompressionTypes.None);
  await writeAndRead(CompressionTypes.GZIP);
  const topic = await createTopic();
  await alter(topic);
  await rebalance(topic);
  await transactions(topic);
  await admin.deleteTopics({ topics: [topic] });
  check(!(await admin.listTopics()).includes(topic), 'the deleted topic is listed');
  await admin.disconnect();
}

main().catch((e) => {
  console.error(`kafkajs: ${e.stack}`);
  process.exit(1);
});
