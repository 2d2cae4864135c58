// Runs the commands of Driver.java with kafkajs. Arguments: the bootstrap servers, and the directory of the module.
const [bootstrap, home] = process.argv.slice(2)
const { Kafka, CompressionTypes, Partitioners, logLevel } = require(home)

const logCreator = () => entry => console.error(JSON.stringify(entry.log))
const settings = { brokers: bootstrap.split(','), connectionTimeout: 30000, logLevel: logLevel.WARN, logCreator }
const kafka = new Kafka(settings)
const admin = kafka.admin()
const transactional = []

function parse(word) {
  const [, timestamp, ...rest] = word.split(':')
  const [key, value, ...fields] = rest.map(field => (field === '-' ? null : Buffer.from(field, 'hex')))
  const headers = {}
  for (let i = 0; i < fields.length; i += 2) (headers[fields[i]] ??= []).push(fields[i + 1])
  return { timestamp, key, value, headers }
}

function text({ offset, timestamp, key, value, headers }) {
  const fields = Object.entries(headers).flatMap(([name, values]) => [values].flat().flatMap(v => [Buffer.from(name), v]))
  return [offset, timestamp, ...[key, value, ...fields].map(field => field?.toString('hex') ?? '-')].join(':')
}

const commands = {
  async produce(topic, partition, codec, acks, ...records) {
    const producer = kafka.producer({ idempotent: acks === 'idempotent', createPartitioner: Partitioners.DefaultPartitioner })
    await producer.connect()
    const [response] = await producer.send({
      topic,
      acks: { 0: 0, 1: 1 }[acks] ?? -1,
      compression: { none: CompressionTypes.None, gzip: CompressionTypes.GZIP }[codec],
      messages: records.map(word => ({ ...parse(word), partition })),
    })
    await producer.disconnect()
    return response ? Number(response.baseOffset) + records.length - 1 : -1
  },

  // This client never passes an empty batch at the end of a log, so the end is a series of fetches without a batch to process.
  async consume(topic, partition, offset, maxBytes, readUncommitted) {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
    const { leader } = topics[0].partitions.find(each => each.partitionId === partition)
    const consumer = kafka.consumer({ groupId: require('crypto').randomUUID(), maxBytesPerPartition: Number(maxBytes), maxWaitTimeInMs: 20, readUncommitted })
    const records = []
    let idleFetches = 0
    consumer.on(consumer.events.END_BATCH_PROCESS, () => (idleFetches = 0))
    const end = new Promise((resolve, reject) => {
      consumer.on(consumer.events.FETCH, ({ payload }) => Number(payload.nodeId) === leader && ++idleFetches === 3 && resolve())
      consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error))
    })
    consumer.on(consumer.events.GROUP_JOIN, () => consumer.seek({ topic, partition, offset }))
    await consumer.subscribe({ topic })
    await consumer.run({ eachMessage: async ({ message }) => records.push(text(message)) })
    await end
    await consumer.disconnect()
    return records.join(' ')
  },

  read: (topic, partition, isolation) => commands.consume(topic, partition, '0', 1000000, isolation === 'read_uncommitted'),

  // This client gets its epoch when it begins its first transaction.
  async transact(topic, partitions, ...steps) {
    const run = {
      async init() {
        const producer = kafka.producer({ transactionalId: topic, maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner })
        transactional.unshift({ producer })
        await producer.connect()
      },
      zombie: () => transactional.unshift(...transactional.splice(0, 2).reverse()),
      begin: async current => (current.open = await current.producer.transaction()),
      send: ({ open }, value) => open.send({ topic, messages: Array.from({ length: partitions }, (_, partition) => ({ partition, value })) }),
      offset: ({ open }, offset) => open.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions: [{ partition: 0, offset }] }] }),
      commit: ({ open }) => open.commit(),
      abort: ({ open }) => open.abort(),
    }
    try {
      for (const [step, value] of steps.map(word => word.split('='))) await run[step](transactional[0], value)
      return 'ok'
    } catch (e) {
      return e.type ?? e.message
    }
  },

  // This client reports the high watermark if no record is late enough.
  async time(topic, partition, timestamp) {
    const [found, end] = [await admin.fetchTopicOffsetsByTimestamp(topic, Number(timestamp)), await admin.fetchTopicOffsets(topic)]
      .map(offsets => offsets.find(each => each.partition === partition).offset)
    return found === end ? -1 : found
  },
}

async function member(topic, groupId, clientId, rackId = '') {
  const consumer = new Kafka({ ...settings, clientId })
    .consumer({ groupId, rackId, heartbeatInterval: 100, sessionTimeout: 120000, maxWaitTimeInMs: 20 })
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ partition, message }) => console.log(`${partition}@${message.offset}`) })
  process.once('SIGTERM', () => consumer.disconnect())
}

async function main() {
  for (const line of require('fs').readFileSync(0, 'utf8').trim().split('\n')) {
    const [command, topic, ...rest] = line.split(' ')
    if (command === 'member') return member(topic, ...rest)
    await admin.connect()
    console.log(String(await commands[command](topic, Number(rest[0]), ...rest.slice(1))))
  }
  await Promise.all([admin, ...transactional.map(each => each.producer)].map(each => each.disconnect()))
}

main()
