"""Writes a record with each token, and prints its offset or why the login failed.

Arguments: bootstrap server, CA file, topic. The tokens are on stdin, one on a line.
"""
import sys
import time

from confluent_kafka import Producer

bootstrap, ca, topic = sys.argv[1:]
for token in sys.stdin.read().split():
    outcomes = []
    producer = Producer({
        "bootstrap.servers": bootstrap,
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": ca,
        "sasl.mechanisms": "OAUTHBEARER",
        "oauth_cb": lambda config: (token, time.time() + 600),
        "error_cb": lambda error: outcomes.append(error.str()),
        "log_level": 0,
    })
    producer.produce(topic, b"c", on_delivery=lambda error, record: outcomes.append(error or record.offset()))
    deadline = time.monotonic() + 60
    while not outcomes and time.monotonic() < deadline:
        producer.poll(0.05)
    print(outcomes[0])
    producer.purge()
