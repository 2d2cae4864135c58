"""A member of a group that prints TOPIC PARTITION OFFSET VALUE for each record, until SIGTERM. Arguments: TOPIC,... and settings as KEY=VALUE."""
import signal
import sys

from confluent_kafka import Consumer

stopped = []
signal.signal(signal.SIGTERM, lambda *_: stopped.append(True))
settings = dict(setting.split("=", 1) for setting in sys.argv[2:])
# Left to itself, a closing consumer commits a marker's offset past records that it has not delivered (librdkafka#3400).
consumer = Consumer({**settings, "enable.auto.offset.store": False})
consumer.subscribe(sys.argv[1].split(","))
while not stopped:
    message = consumer.poll(0.2)
    if message is None:
        continue
    if message.error():
        print(message.error(), file=sys.stderr, flush=True)
    else:
        print(message.topic(), message.partition(), message.offset(), message.value().decode(), flush=True)
        consumer.store_offsets(message=message)
consumer.close()
