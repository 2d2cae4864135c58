#!/usr/bin/python3
"""Reads topics as a member of a consumer group, and prints each record as a line of JSON.

Start it several times with the same group to share the partitions. Ctrl-C or SIGTERM commits what was printed and leaves the group.
"""

import argparse
import itertools
import json
import os
import queue
import signal
import sys
import time

import brokers
import grpc
from tidemark.v1 import plain_pb2

CREDIT_BYTES = 256 * 1024
PAUSE_S = 1
MAX_FAILED_CALLS = 30


def log(text):
    print(text, file=sys.stderr, flush=True)


def process(records):
    """An application's work goes here. After a failure, records may come a second time."""
    for record in records.records:
        value = record.value.decode(errors="replace") if record.HasField("value") else None
        print(json.dumps({"topic": records.topic, "partition": records.partition, "offset": record.offset, "value": value}))
    sys.stdout.flush()


class Member:
    def __init__(self, options):
        self._options = options
        self._member_id = ""
        self._requests = queue.SimpleQueue()
        self._failed_calls = 0  # in a row
        self._processing = False
        self._ending = False

    def end(self, *_):
        """Closes this side of the call, after the ack of the records in progress. The broker then commits and ends the call."""
        self._ending = True
        if not self._processing:
            self._requests.put(None)

    def run(self):
        """Returns the exit status."""
        cluster = [brokers.Broker(address.strip()) for address in self._options.bootstrap.split(",")]
        for broker in itertools.cycle(cluster):
            try:
                self._read(broker)
                return 0
            except grpc.RpcError as e:
                failure = brokers.Failure(e)
            self._failed_calls += 1
            if self._ending or not failure.may_read_again or self._failed_calls >= MAX_FAILED_CALLS:
                log(f"{broker.address}: {failure}")
                return 1
            log(f"{broker.address}: continuing at the next broker: {failure}")
            if self._failed_calls % len(cluster) == 0:
                time.sleep(PAUSE_S)

    def _read(self, broker):
        self._requests = queue.SimpleQueue()
        self._send(
            start=plain_pb2.GroupSubscription(
                group=self._options.group,
                topics=self._options.topic,
                client_id="read_group.py",
                credit_bytes=CREDIT_BYTES,
                # If the last broker died, the group need not wait for that member's session to end.
                previous_member_id=self._member_id,
            )
        )
        if self._ending:
            return
        owned = set()
        try:
            for response in broker.plain.SubscribeGroup(iter(self._requests.get, None)):
                kind = response.WhichOneof("message")
                if kind == "records":
                    self._take(response.records)
                elif kind == "assigned":
                    self._member_id = response.assigned.member_id
                    owned |= {(p.topic, p.partition) for p in response.assigned.partitions}
                elif kind == "revoked":
                    # All records before this message are acknowledged, so the broker gives the partitions up at once.
                    owned -= {(p.topic, p.partition) for p in response.revoked.partitions}
                if kind in ("assigned", "revoked"):
                    log(f"owns {len(owned)} partitions: {' '.join(f'{t}-{p}' for t, p in sorted(owned))}")
                if owned:
                    self._failed_calls = 0
        finally:
            self._requests.put(None)

    def _take(self, records):
        self._processing = True
        if not self._ending:
            process(records)
            self._send(ack=plain_pb2.Ack(topic=records.topic, partition=records.partition, next_offset=records.next_offset))
            self._send(credit=plain_pb2.Credit(bytes=max(1, sum(record.ByteSize() for record in records.records))))
        self._processing = False
        if self._ending:
            self.end()

    def _send(self, **message):
        self._requests.put(plain_pb2.SubscribeGroupRequest(**message))


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    known = os.environ.get("TIDEMARK_BOOTSTRAP")
    parser.add_argument("--bootstrap", metavar="H:P[,H:P...]", default=known, required=not known)
    parser.add_argument("--group", required=True)
    parser.add_argument("--topic", required=True, action="append", help="may be repeated")
    member = Member(parser.parse_args())
    signal.signal(signal.SIGINT, member.end)
    signal.signal(signal.SIGTERM, member.end)
    return member.run()


if __name__ == "__main__":
    sys.exit(main())
