"""The commands and records of Driver.java, for the drivers in Python."""
import signal
import sys
from collections import namedtuple

Record = namedtuple("Record", "offset timestamp key value headers")
BOOTSTRAP = sys.argv[1]
LIBRDKAFKA_MEMBER = {"auto.offset.reset": "earliest", "auto.commit.interval.ms": 100, "heartbeat.interval.ms": 100,
                     "session.timeout.ms": 120000, "fetch.wait.max.ms": 20}


def parse(word):
    offset, timestamp, *rest = word.split(":")
    key, value, *headers = [None if field == "-" else bytes.fromhex(field) for field in rest]
    return Record(int(offset), int(timestamp), key, value, [(k.decode(), v) for k, v in zip(headers[::2], headers[1::2])])


def text(record):
    fields = [record.key, record.value] + [field for k, v in record.headers for field in (k.encode(), v)]
    return ":".join([str(record.offset), str(record.timestamp)] + ["-" if f is None else f.hex() for f in fields])


def librdkafka_producer(codec, acks):
    return {"compression.codec": codec, **({"enable.idempotence": "true"} if acks == "idempotent" else {"acks": acks})}


def until_terminated():
    received = []
    signal.signal(signal.SIGTERM, lambda *_: received.append(True))
    while not received:
        yield


def serve(produce, consume, offset_at, member, transact=None):
    for line in sys.stdin:
        command, topic, *rest = line.split()
        if command == "produce":
            print(produce(topic, int(rest[0]), rest[1], rest[2], [parse(word) for word in rest[3:]]), flush=True)
        elif command == "consume":
            print(" ".join(map(text, consume(topic, *map(int, rest)))), flush=True)
        elif command == "read":
            print(" ".join(map(text, consume(topic, int(rest[0]), 0, 1000000, rest[1]))), flush=True)
        elif command == "transact":
            print(transact(topic, int(rest[0]), [step.partition("=")[::2] for step in rest[1:]]), flush=True)
        elif command == "member":
            for partition, offset in member(topic, *rest):
                print(f"{partition}@{offset}", flush=True)
        else:
            print(offset_at(topic, *map(int, rest)), flush=True)
