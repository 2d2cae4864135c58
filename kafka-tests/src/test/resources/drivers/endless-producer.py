"""A Member that produces as fast as librdkafka lets it, and prints a line for each acknowledgement. Argument: the bootstrap servers."""
import os
import signal
import sys

from confluent_kafka import Producer

_, TOPIC, CLIENT_ID, VALUE_BYTES = input().split()


def fail(error):
    print(error, file=sys.stderr, flush=True)
    os._exit(1)


def delivered(error, message):
    if error:
        fail(error)
    print(f"{message.partition()}@{message.offset()}", flush=True)


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
# The default buffer of 1 GiB would hold records for longer than their timeout.
producer = Producer({"bootstrap.servers": sys.argv[1], "client.id": CLIENT_ID, "queue.buffering.max.kbytes": 4096, "error_cb": fail})
while True:
    try:
        producer.produce(TOPIC, bytes(int(VALUE_BYTES)), on_delivery=delivered)
    except BufferError:
        producer.poll(0.1)
