// Runs the commands of Driver.java with kafkajs. Arguments: the directory of the module, the bootstrap servers and the topic.
const { readFileSync } = require('fs')
const readline = require('readline')
const { setTimeout: sleep } = require('timers/promises')

const [home, bootstrap, topic] = process.argv.slice(2)
const { Kafka, Partitioners, logLevel } = require(home)
const secrets = process.env.CHAOS_SECRETS
const login = secrets && {
  ssl: { ca: readFileSync(`${secrets}/ca.crt`) },
  sasl: { mechanism: 'scram-sha-256', username: 'library', password: readFileSync(`${secrets}/library.password`, 'ascii') },
}

const POLL_MS = 300
const logCreator = () => entry => console.error(JSON.stringify({ ...entry.log, stack: undefined }))
const kafka = () => new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.WARN, logCreator, ...login })

// Fetchers that start during a disconnect would loop without ever yielding, which stops every client of this process.
const Runner = require(`${home}/src/consumer/runner`)
const { fetch } = Runner.prototype
Runner.prototype.fetch = async function (nodeId) {
  if (!this.running) throw new Error('the consumer is closed')
  return fetch.call(this, nodeId)
}

const rootCause = error => (error.cause ? rootCause(error.cause) : error)
// A code of the broker that kafkajs does not retry.
const isRefusal = error => rootCause(error).name === 'KafkaJSProtocolError' && !rootCause(error).retriable

function describe(error) {
  const { name, type, retriable, message } = rootCause(error)
  return [name, type, retriable ? '(retriable)' : '(not retriable)', message].join(' ').replace(/\s+/g, ' ')
}

// kafkajs gives up after five retries, and leaves further ones to the application.
async function persist(call) {
  for (;;) {
    try {
      return await call()
    } catch (error) {
      if (isRefusal(error)) throw error
      console.error(`trying again after ${describe(error)}`)
      await sleep(POLL_MS)
    }
  }
}

// One client. Each command is a method, which may return a text.
class Role {
  records = []

  version() {
    return require(`${home}/package.json`).version
  }

  async idempotent(transactionalId) {
    this.client = kafka().producer({ idempotent: true, transactionalId, createPartitioner: Partitioners.DefaultPartitioner })
    await persist(() => this.client.connect())
  }

  transactional(id) {
    return this.idempotent(id)
  }

  // The first transaction does that.
  init() {}

  async begin() {
    this.transaction = await persist(() => this.client.transaction())
  }

  // A failed send gives its sequence numbers to the next, which a broker would take for a duplicate: so it must be the same.
  async send(partition, ...values) {
    const messages = values.map(value => ({ partition: Number(partition), value }))
    await persist(() => (this.transaction ?? this.client).send({ topic, messages }))
  }

  commit() {
    return this.transaction.commit()
  }

  abort() {
    return this.transaction.abort()
  }

  async subscribe(groupId, autoCommit = true) {
    const consumer = (this.client = kafka().consumer({ groupId, rackId: process.env.CHAOS_RACK ?? '' }))
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      if (!payload.restart && this.client === consumer) this.crash = payload.error
    })
    // A consumer that was closed while it joined or restarted comes back, and would keep its partitions.
    consumer.on(consumer.events.FETCH_START, () => this.client !== consumer && consumer.disconnect())
    await persist(() => consumer.connect())
    await persist(() => consumer.subscribe({ topic, fromBeginning: true }))
    const eachMessage = async ({ partition, message: { offset, value } }) => {
      if (autoCommit || this.client === consumer) this.records.push(`${partition}:${offset}:${/^\d+$/.test(value) ? value : '?'}`)
    }
    await consumer.run({ autoCommit, eachMessage })
  }

  // kafkajs cannot assign. The only member of a group gets all partitions, and starts from the same offsets.
  assign(groupId) {
    return this.subscribe(groupId, false)
  }

  async poll() {
    await sleep(POLL_MS)
    if (this.crash) throw this.crash
  }

  async store(...pairs) {
    const offsets = pairs.map(pair => pair.split(':')).map(([partition, offset]) => ({ topic, partition: Number(partition), offset }))
    let stored = false
    const stopListening = this.client.on(this.client.events.COMMIT_OFFSETS, () => (stored = true))
    await this.client.commitOffsets(offsets).finally(stopListening)
    // A consumer that is restarting returns without a commit.
    if (!stored) throw new Error('the consumer was not running')
  }

  async close() {
    try {
      await this.client?.disconnect()
    } finally {
      this.client = this.transaction = this.crash = undefined
    }
  }
}

async function reply(name, role, command, words) {
  let status = 'ok'
  let text = ''
  try {
    text = (await role[command](...words)) ?? ''
  } catch (error) {
    status = ['store', 'close'].includes(command) ? 'error' : 'fatal'
    text = describe(error)
  }
  console.log([name, status, role.records.splice(0).join(' '), text].join('\t'))
}

// One client's lost promise must not end the others. If that client is dead, it shows as one that has not resumed.
process.on('unhandledRejection', error => console.error('unhandled', error))

const roles = {}
readline
  .createInterface({ input: process.stdin })
  .on('line', line => {
    const [name, command, ...words] = line.split(' ')
    reply(name, (roles[name] ??= new Role()), command, words)
  })
  .on('close', () => process.exit(0))
