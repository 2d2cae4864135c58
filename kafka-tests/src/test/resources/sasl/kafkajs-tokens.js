// Writes a record with each token on one connection, and prints its offset or why the connection failed.
// Arguments: the module's directory, bootstrap server, CA file, topic. The tokens are on stdin, one on a line.
const fs = require('fs')
const [home, bootstrap, ca, topic] = process.argv.slice(2)
const { Kafka, logLevel } = require(home)

let value
const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value, extensions: { cluster: 'one' } }) }
const kafka = new Kafka({
  brokers: [bootstrap],
  ssl: { ca: fs.readFileSync(ca) },
  sasl,
  connectionTimeout: 30000,
  // Longer than any session, so each request is preceded by a re-authentication.
  reauthenticationThreshold: 3600000,
  logLevel: logLevel.NOTHING,
})

async function main() {
  const producer = kafka.producer()
  for (value of fs.readFileSync(0, 'utf8').split('\n')) {
    try {
      await producer.connect()
      const [response] = await producer.send({ topic, messages: [{ value: 'js' }] })
      console.log(response.baseOffset)
    } catch (error) {
      console.log(error.message)
    }
  }
  await producer.disconnect()
}

main()
