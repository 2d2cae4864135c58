"""Runs the commands of Driver.java with confluent-kafka."""
import os
from contextlib import closing

from commands import BOOTSTRAP, LIBRDKAFKA_MEMBER, Record, librdkafka_producer, serve, until_terminated
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition

# This client demands a group.id, also to assign partitions.
CONSUMER = {"bootstrap.servers": BOOTSTRAP, "group.id": "unused", "enable.auto.commit": False,
            "enable.partition.eof": True, "fetch.wait.max.ms": 20, "check.crcs": True, "auto.offset.reset": "error"}


def checked(message):
    if message.error():
        raise KafkaException(message.error())
    return message


def produce(topic, partition, codec, acks, records):
    producer = Producer({"bootstrap.servers": BOOTSTRAP, **librdkafka_producer(codec, acks)})
    delivered = []
    for r in records:
        producer.produce(topic, r.value, r.key, partition, timestamp=r.timestamp, headers=r.headers,
                         on_delivery=lambda _, message: delivered.append(message))
    producer.flush()
    return [checked(message).offset() for message in delivered][-1]


def consume(topic, partition, offset, max_bytes, isolation="read_committed"):
    with closing(Consumer({**CONSUMER, "max.partition.fetch.bytes": max_bytes, "isolation.level": isolation})) as consumer:
        consumer.assign([TopicPartition(topic, partition, offset)])
        while True:
            m = consumer.poll()
            if m.error() and m.error().code() == KafkaError._PARTITION_EOF:
                return
            yield Record(checked(m).offset(), m.timestamp()[1], m.key(), m.value(), m.headers() or [])


def offset_at(topic, partition, timestamp):
    with closing(Consumer(CONSUMER)) as consumer:
        [found] = consumer.offsets_for_times([TopicPartition(topic, partition, timestamp)], 60)
        if found.error:
            raise KafkaException(found.error)
        return found.offset


def member(topic, group, name, rack=""):
    settings = {"bootstrap.servers": BOOTSTRAP, "group.id": group, "client.id": name, "partition.assignment.strategy": "cooperative-sticky",
                "client.rack": rack}
    with closing(Consumer({**LIBRDKAFKA_MEMBER, **settings})) as consumer:
        consumer.subscribe([topic])
        for _ in until_terminated():
            if (m := consumer.poll(0.02)) is not None:
                yield checked(m).partition(), m.offset()


def transact(topic, partitions, steps, producers=[]):
    try:
        for step, value in steps:
            if step == "init":
                producers.insert(0, Producer({"bootstrap.servers": BOOTSTRAP, "transactional.id": topic}))
                producers[0].init_transactions(60)
                # Otherwise the first record waits for a scan that runs once a second.
                producers[0].list_topics(topic, 60)
            elif step == "zombie":
                producers[:2] = producers[1], producers[0]
            elif step == "send":
                for partition in range(partitions):
                    producers[0].produce(topic, value, partition=partition)
                producers[0].flush()
            elif step == "offset":
                with closing(Consumer({**CONSUMER, "group.id": topic})) as consumer:
                    producers[0].send_offsets_to_transaction([TopicPartition(topic, 0, int(value))], consumer.consumer_group_metadata(), 60)
            else:
                getattr(producers[0], step + "_transaction")()
        return "ok"
    except KafkaException as e:
        return e.args[0].name()


serve(produce, consume, offset_at, member, transact)
# Version 1.7.0 loses a reference to None for each null header value, which aborts Python's normal exit.
os._exit(0)
