// Runs the commands of Driver.java with kafkajs. Arguments: the bootstrap servers, and the directory of the module.
const [bootstrap, home] = process.argv.slice(2)
const { Kafka, CompressionTypes, Partitioners, logLevel } = require(home)
const Cluster = require(`${home}/src/cluster`)
const Batch = require(`${home}/src/consumer/batch`)
const socketFactory = require(`${home}/src/network/socketFactory`)()

const logCreator = () => entry => console.error(JSON.stringify(entry.log))
const settings = { brokers: bootstrap.split(','), connectionTimeout: 30000, logLevel: logLevel.WARN, logCreator }
const kafka = new Kafka(settings)
// The public consumer always joins a group, so this driver reads with the classes under it.
const cluster = new Cluster({ ...settings, logger: kafka.logger(), socketFactory })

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

  // Advances as the consumer's Runner does. That never passes an empty batch, so a response without records is the end.
  async consume(topic, partition, fetchOffset, maxBytes) {
    const [nodeId] = Object.keys(cluster.findLeaderForPartitions(topic, [partition]))
    const broker = await cluster.findBroker({ nodeId })
    const records = []
    for (;;) {
      const topics = [{ topic, partitions: [{ partition, fetchOffset, maxBytes: Number(maxBytes) }] }]
      const { responses } = await broker.fetch({ maxWaitTime: 20, topics })
      const batch = new Batch(topic, fetchOffset, responses[0].partitions[0])
      if (batch.isEmpty() && !batch.isEmptyDueToFiltering()) return records.join(' ')
      records.push(...batch.messages.map(text))
      fetchOffset = String(Number(batch.lastOffset()) + 1)
    }
  },

  async time(topic, partition, fromTimestamp) {
    const [{ partitions }] = await cluster.fetchTopicsOffset([{ topic, fromTimestamp, partitions: [{ partition }] }])
    return partitions[0].offset
  },
}

async function main() {
  await cluster.connect()
  for (const line of require('fs').readFileSync(0, 'utf8').trim().split('\n')) {
    const [command, topic, partition, ...rest] = line.split(' ')
    if (command !== 'produce') await cluster.addTargetTopic(topic)
    console.log(String(await commands[command](topic, Number(partition), ...rest)))
  }
  await cluster.disconnect()
}

main()
