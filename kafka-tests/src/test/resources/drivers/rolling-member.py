"""A member on librdkafka. Arguments: TOPIC KEY=VALUE... Prints PARTITION OFFSET for each record, until its input ends."""

import select
import sys

from confluent_kafka import Consumer, KafkaException

consumer = Consumer(dict(setting.split("=", 1) for setting in sys.argv[2:]))
consumer.subscribe([sys.argv[1]])
while not select.select([sys.stdin], [], [], 0)[0]:
    record = consumer.poll(0.1)
    if record is None:
        continue
    if record.error():
        raise KafkaException(record.error())
    print(record.partition(), record.offset(), flush=True)
consumer.close()
