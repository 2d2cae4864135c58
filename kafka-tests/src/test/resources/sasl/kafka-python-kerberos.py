"""Logs in with Kerberos and prints the topics that it may see. Argument: bootstrap servers."""
import sys

from kafka import KafkaConsumer

consumer = KafkaConsumer(bootstrap_servers=sys.argv[1], security_protocol="SASL_PLAINTEXT", sasl_mechanism="GSSAPI", api_version=(2, 5, 0))
print(*sorted(consumer.topics()))
consumer.close()
