// Writes one record, reads it in the group that has the user's name, and prints its offset.
// Arguments: the module's directory, bootstrap server, CA file, mechanism, user, topic. The password is on stdin.
const fs = require('fs')
const [home, bootstrap, ca, mechanism, username, topic] = process.argv.slice(2)
const { Kafka, logLevel } = require(home)

const sasl = { mechanism, username, password: fs.readFileSync(0, 'utf8') }
const kafka = new Kafka({ brokers: [bootstrap], ssl: { ca: fs.readFileSync(ca) }, sasl, connectionTimeout: 30000, logLevel: logLevel.NOTHING })

async function main() {
  const producer = kafka.producer()
  await producer.connect()
  const [response] = await producer.send({ topic, messages: [{ value: 'js' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: username, maxWaitTimeInMs: 20 })
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise(read => consumer.run({ eachMessage: async ({ message }) => message.offset === response.baseOffset && read() }))
  await consumer.disconnect()
  console.log(response.baseOffset)
}

main()
