#!/usr/bin/python3
"""Works on a queue, and prints each record as a line of JSON.

Start it several times with the same queue to share the records. Ctrl-C or SIGTERM ends it after the records in progress.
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
from tidemark.v1 import common_pb2, plain_pb2

RETRY_DELAY_MS = 10_000
PAUSE_S = 1
MAX_FAILED_CALLS = 30


def log(text):
    print(text, file=sys.stderr, flush=True)


def process(delivery):
    """An application's work goes here. After a failure, a record may come a second time."""
    record = delivery.record
    value = record.value.decode() if record.HasField("value") else None
    place = {"topic": delivery.topic, "partition": delivery.partition, "offset": record.offset}
    print(json.dumps({**place, "delivery": delivery.delivery_count, "value": value}), flush=True)


def attempt(delivery):
    """Processes a delivery, and returns its ack."""
    ack = plain_pb2.QueueAck(delivery_id=delivery.delivery_id)
    try:
        process(delivery)
        ack.outcome = ack.OUTCOME_ACCEPT
    except UnicodeDecodeError:  # No further attempt can succeed.
        log(f"rejecting offset {delivery.record.offset} of {delivery.topic}-{delivery.partition}: it is no text")
        ack.outcome = ack.OUTCOME_REJECT
    except TimeoutError:  # A later one may.
        ack.outcome = ack.OUTCOME_RELEASE
        ack.delay_ms = RETRY_DELAY_MS
    return ack


class Worker:
    def __init__(self, options):
        self._options = options
        self._requests = queue.SimpleQueue()
        self._failed_calls = 0  # in a row
        self._processing = False
        self._ending = False

    def end(self, *_):
        """Closes this side of the call, after the acks of the records in progress. The broker releases all others."""
        self._ending = True
        if not self._processing:
            self._requests.put(None)

    def run(self):
        """Returns the exit status."""
        cluster = [brokers.Broker(address.strip()) for address in self._options.bootstrap.split(",")]
        for broker in itertools.cycle(cluster):
            try:
                self._work(broker)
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

    def _work(self, broker):
        options = self._options
        start = plain_pb2.QueueSubscription(group=options.queue, topics=options.topic, max_records=options.max_records, client_id="work_queue.py")
        self._requests = queue.SimpleQueue()
        self._requests.put(plain_pb2.SubscribeQueueRequest(start=start))
        if self._ending:
            return
        try:
            for response in broker.plain.SubscribeQueue(iter(self._requests.get, None)):
                self._failed_calls = 0
                self._take(response.deliveries)
                for each in response.confirmations:
                    if each.error:
                        log(f"a record may come again: {common_pb2.ErrorCode.Name(each.error)}")
        finally:
            self._requests.put(None)

    def _take(self, deliveries):
        self._processing = True
        if not self._ending:
            for delivery in deliveries:
                self._requests.put(plain_pb2.SubscribeQueueRequest(ack=attempt(delivery)))
        self._processing = False
        if self._ending:
            self.end()


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    known = os.environ.get("TIDEMARK_BOOTSTRAP")
    parser.add_argument("--bootstrap", metavar="H:P[,H:P...]", default=known, required=not known)
    parser.add_argument("--queue", required=True)
    parser.add_argument("--topic", required=True, action="append", help="may be repeated")
    parser.add_argument("--max-records", type=int, default=1, help="how many records it holds at a time")
    worker = Worker(parser.parse_args())
    signal.signal(signal.SIGINT, worker.end)
    signal.signal(signal.SIGTERM, worker.end)
    return worker.run()


if __name__ == "__main__":
    sys.exit(main())
