"""A producer and a consumer of librdkafka: rdkafka.py TOPIC PARTITIONS RECORD_BYTES KEY=VALUE...

Sends a record for each line "PARTITION ID" of its input, and prints "ACKNOWLEDGED PARTITION ID" and "READ PARTITION ID".
"""
import os
import sys
import threading

from confluent_kafka import Consumer, Producer, TopicPartition

topic, partitions, record_bytes = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
settings = dict(word.split("=", 1) for word in sys.argv[4:])
producer = Producer({**settings, "enable.idempotence": True})
consumer = Consumer({**settings, "group.id": "unused", "enable.auto.commit": False})
consumer.assign([TopicPartition(topic, each, 0) for each in range(partitions)])


def report(event, error, message):
    if error:
        print(error, file=sys.stderr, flush=True)
    else:
        os.write(1, f"{event} {message.partition()} {int.from_bytes(message.value()[:4], 'big')}\n".encode())


def deliver():
    while True:
        producer.poll(1)


def read():
    while True:
        message = consumer.poll()
        report("READ", message.error(), message)


for task in deliver, read:
    threading.Thread(target=task, daemon=True).start()
for line in sys.stdin:
    partition, number = map(int, line.split())
    value = number.to_bytes(4, "big").ljust(record_bytes, b"\0")
    producer.produce(topic, value, partition=partition, on_delivery=lambda *result: report("ACKNOWLEDGED", *result))
