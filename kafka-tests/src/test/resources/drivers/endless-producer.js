// A Member that produces as fast as kafkajs lets it, and prints a line for each acknowledgement. Arguments: as for kafkajs.js.
const [bootstrap, home] = process.argv.slice(2)
const { Kafka, Partitioners, logLevel } = require(home)
const [, topic, clientId, valueBytes] = require('fs').readFileSync(0, 'utf8').trim().split(' ')

async function main() {
  // Without retries, any error ends the process.
  const producer = new Kafka({ brokers: bootstrap.split(','), clientId, connectionTimeout: 30000, logLevel: logLevel.NOTHING })
    .producer({ createPartitioner: Partitioners.DefaultPartitioner, retry: { retries: 0 } })
  const messages = Array.from({ length: 10 }, () => ({ value: Buffer.alloc(Number(valueBytes)) }))
  await producer.connect()
  for (;;) {
    const [{ partition, baseOffset }] = await producer.send({ topic, messages })
    messages.forEach((_, i) => console.log(`${partition}@${Number(baseOffset) + i}`))
  }
}

process.once('SIGTERM', () => process.exit(0))
main()
