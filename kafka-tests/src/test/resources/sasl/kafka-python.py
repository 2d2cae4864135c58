"""Writes one record and prints its offset. Arguments: bootstrap servers, CA file, mechanism, user, topic. The password is on stdin."""
import sys

from kafka import KafkaProducer

bootstrap, ca, mechanism, user, topic = sys.argv[1:]
producer = KafkaProducer(bootstrap_servers=bootstrap, security_protocol="SASL_SSL", ssl_cafile=ca, api_version_auto_timeout_ms=30000,
                         sasl_mechanism=mechanism, sasl_plain_username=user, sasl_plain_password=sys.stdin.buffer.read().decode())
print(producer.send(topic, b"python").get(60).offset)
producer.close()
