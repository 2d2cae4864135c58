"""The commands and records of Driver.java, for the drivers in Python."""
import sys
from collections import namedtuple

Record = namedtuple("Record", "offset timestamp key value headers")
BOOTSTRAP = sys.argv[1]


def parse(word):
    offset, timestamp, *rest = word.split(":")
    key, value, *headers = [None if field == "-" else bytes.fromhex(field) for field in rest]
    return Record(int(offset), int(timestamp), key, value, [(k.decode(), v) for k, v in zip(headers[::2], headers[1::2])])


def text(record):
    fields = [record.key, record.value] + [field for k, v in record.headers for field in (k.encode(), v)]
    return ":".join([str(record.offset), str(record.timestamp)] + ["-" if f is None else f.hex() for f in fields])


def librdkafka_producer(codec, acks):
    return {"compression.codec": codec, **({"enable.idempotence": "true"} if acks == "idempotent" else {"acks": acks})}


def serve(produce, consume, offset_at):
    for line in sys.stdin:
        command, topic, partition, *rest = line.split()
        if command == "produce":
            print(produce(topic, int(partition), rest[0], rest[1], [parse(word) for word in rest[2:]]), flush=True)
        elif command == "consume":
            print(" ".join(map(text, consume(topic, int(partition), int(rest[0]), int(rest[1])))), flush=True)
        else:
            print(offset_at(topic, int(partition), int(rest[0])), flush=True)
