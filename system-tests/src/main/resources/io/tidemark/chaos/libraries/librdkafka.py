"""Runs the commands of Driver.java with librdkafka. Arguments: the bootstrap servers and the topic."""
import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition, libversion

BOOTSTRAP, TOPIC = sys.argv[1:]
CONNECTION = {"bootstrap.servers": BOOTSTRAP}
if SECRETS := os.environ.get("CHAOS_SECRETS"):
    with open(f"{SECRETS}/library.password", encoding="ascii") as password:
        CONNECTION.update({"security.protocol": "SASL_SSL", "ssl.ca.location": f"{SECRETS}/ca.crt", "sasl.mechanism": "SCRAM-SHA-512",
                           "sasl.username": "library", "sasl.password": password.read()})
POLL_SECONDS = 0.3
# Longer than linger.ms, so that several batches are in flight while a broker is slow.
SECONDS_BETWEEN_RECORDS = 0.05
TIMEOUTS = (KafkaError._MSG_TIMED_OUT, KafkaError._TIMED_OUT, KafkaError._TIMED_OUT_QUEUE)
output = threading.Lock()


class Role:
    """One client. Each command is a method, which may return a text."""

    def __init__(self, name):
        self.name = name
        self.client = None
        self.is_transactional = False
        self.records = []

    def version(self):
        return libversion()[0]

    def idempotent(self):
        self.client = Producer({**CONNECTION, "enable.idempotence": True})

    def transactional(self, transactional_id):
        self.is_transactional = True
        self.client = Producer({**CONNECTION, "transactional.id": transactional_id})

    def init(self):
        self.client.init_transactions()

    def begin(self):
        self.client.begin_transaction()

    def send(self, partition, *values):
        outcomes = []
        for value in values:
            self.client.produce(TOPIC, value, partition=int(partition), on_delivery=lambda error, _: outcomes.append(error))
            time.sleep(SECONDS_BETWEEN_RECORDS)
        while len(outcomes) < len(values):
            self.client.poll(POLL_SECONDS)
        for error in outcomes:
            if error is not None:
                # Raises the fatal error that caused it, if there is one.
                self.client.poll(0)
                raise KafkaException(error)

    def commit(self):
        self.client.commit_transaction()

    def abort(self):
        self.client.abort_transaction()

    def subscribe(self, group):
        self.client = consumer(group, auto_commit=True)
        self.client.subscribe([TOPIC])

    def assign(self, group, *partitions):
        self.client = consumer(group, auto_commit=False)
        self.client.assign([TopicPartition(TOPIC, int(partition)) for partition in partitions])

    def poll(self):
        message = self.client.poll(POLL_SECONDS)
        while message is not None:
            if message.error():
                raise KafkaException(message.error())
            value = message.value() or b""
            self.records.append(f"{message.partition()}:{message.offset()}:{value.decode() if value.isdigit() else '?'}")
            message = self.client.poll(0)

    def store(self, *pairs):
        offsets = [TopicPartition(TOPIC, *map(int, pair.split(":"))) for pair in pairs]
        for partition in self.client.commit(offsets=offsets, asynchronous=False):
            if partition.error:
                raise KafkaException(partition.error)

    def close(self):
        client, self.client = self.client, None
        if isinstance(client, Consumer):
            # A close discards the records that were fetched ahead, but commits the offset of a transaction marker behind them
            # (rd_kafka_op_handle_std). A pause discards both.
            try:
                client.pause(client.assignment())
            finally:
                client.close()

    def status(self, command, error):
        if error is None or error.fatal() or error.code() == KafkaError._FATAL:
            return "fatal"
        if command in ("init", "begin", "commit", "abort"):
            if error.retriable():
                return "retry"
            return "error" if command == "commit" and error.txn_requires_abort() else "fatal"
        if command == "send" and not self.is_transactional and error.code() not in TIMEOUTS:
            return "fatal"
        return "error"

    def reply(self, command, *arguments):
        self.records = []
        try:
            status, text = "ok", getattr(self, command)(*arguments) or ""
        except Exception as thrown:
            # The binding wraps what a callback raises in a SystemError.
            cause = thrown.__cause__ or thrown
            status = self.status(command, cause.args[0] if isinstance(cause, KafkaException) else None)
            text = " ".join(repr(cause).split())
        with output:
            print(self.name, status, " ".join(self.records), text, sep="\t", flush=True)


def consumer(group, auto_commit):
    return Consumer(
        {**CONNECTION, "group.id": group, "enable.auto.commit": auto_commit, "auto.offset.reset": "earliest",
         "client.rack": os.environ.get("CHAOS_RACK", "")}
    )


roles = {}
for line in sys.stdin:
    name, *words = line.split()
    threading.Thread(target=roles.setdefault(name, Role(name)).reply, args=words).start()
# A normal exit would wait for calls that block.
os._exit(0)
