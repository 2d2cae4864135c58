"""Runs the commands of Driver.java with kafka-python."""
from contextlib import closing

from commands import BOOTSTRAP, Record, serve, until_terminated
from kafka import KafkaConsumer, KafkaProducer, TopicPartition


def produce(topic, partition, codec, acks, records):
    with closing(KafkaProducer(bootstrap_servers=BOOTSTRAP, compression_type=None if codec == "none" else codec,
                               acks=acks if acks == "all" else int(acks), linger_ms=1000, retries=5,
                               max_in_flight_requests_per_connection=1)) as producer:
        sent = [producer.send(topic, r.value, r.key, r.headers, partition, r.timestamp) for r in records]
        producer.flush()
        return [future.get().offset for future in sent][-1]


def consume(topic, partition, offset, max_bytes):
    assigned = TopicPartition(topic, partition)
    with closing(KafkaConsumer(bootstrap_servers=BOOTSTRAP, max_partition_fetch_bytes=max_bytes, fetch_max_wait_ms=20,
                               auto_offset_reset="none")) as consumer:
        consumer.assign([assigned])
        consumer.seek(assigned, offset)
        # This client gets no empty batch at the end of a log, so the end is a fetch response without records.
        state = consumer._subscription.assignment[assigned]
        while True:
            state.highwater = None
            records = consumer.poll(20).get(assigned, [])
            if not records and state.highwater is not None:
                return
            yield from (Record(r.offset, r.timestamp, r.key, r.value, r.headers) for r in records)


def offset_at(topic, partition, timestamp):
    with closing(KafkaConsumer(bootstrap_servers=BOOTSTRAP)) as consumer:
        [found] = consumer.offsets_for_times({TopicPartition(topic, partition): timestamp}).values()
        return found.offset if found else -1


def member(topic, group, name):
    with closing(KafkaConsumer(topic, bootstrap_servers=BOOTSTRAP, group_id=group, client_id=name, auto_offset_reset="earliest",
                               auto_commit_interval_ms=100, heartbeat_interval_ms=100, session_timeout_ms=120000,
                               fetch_max_wait_ms=20)) as consumer:
        for _ in until_terminated():
            yield from ((r.partition, r.offset) for records in consumer.poll(20).values() for r in records)


serve(produce, consume, offset_at, member)
