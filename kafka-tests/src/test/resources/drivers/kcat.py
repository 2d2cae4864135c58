"""Runs the commands of Driver.java with kcat, which cannot set a timestamp."""
import io
import itertools
import os
import re
import subprocess
import sys

from commands import BOOTSTRAP, LIBRDKAFKA_MEMBER, Record, librdkafka_producer, serve

LATEST = -1


def command(arguments, settings):
    options = [word for setting in settings.items() for word in ("-X", "%s=%s" % setting)]
    return ["kcat", "-b", BOOTSTRAP, "-m", "30", *options, *arguments]


def kcat(arguments, settings, stdin=b""):
    done = subprocess.run(command(arguments, settings), input=stdin, capture_output=True, timeout=60)
    if done.returncode:
        sys.exit(done.stderr.decode())
    return done


def produce(topic, partition, codec, acks, records):
    # Headers and -Z (empty means null) apply to all records of a run.
    for (headers, tombstones), run in itertools.groupby(records, lambda r: (r.headers, r.value is None)):
        options = [word for k, v in headers for word in ("-H", k.encode() + (b"" if v is None else b"=" + v))]
        lines = [(b"" if r.key is None else r.key + b"<key>") + (r.value or b"") + b"<end>" for r in run]
        first = offset_at(topic, partition, LATEST) if acks == "0" else None
        done = kcat(["-P", "-vv", "-t", topic, "-p", str(partition), "-K<key>", "-D<end>", *options, *["-Z"] * tombstones],
                    librdkafka_producer(codec, acks), b"".join(lines))
        if first is not None:
            # With acks=0, kcat exits before its records are appended, and the next run's connection could overtake them.
            kcat(["-C", "-t", topic, "-p", str(partition), "-o", str(first), "-c", str(len(lines))], {"fetch.wait.max.ms": 20})
    return re.findall(r"delivered to partition \d+ \(offset (-?\d+)\)", done.stderr.decode())[-1]


def consume(topic, partition, offset, max_bytes, isolation="read_committed"):
    settings = {"max.partition.fetch.bytes": max_bytes, "fetch.wait.max.ms": 20, "check.crcs": "true", "auto.offset.reset": "error",
                "isolation.level": isolation}
    out = io.BytesIO(kcat(["-C", "-e", "-t", topic, "-p", str(partition), "-o", str(offset), "-f", r"%o %T %K %S %h\n%k%s"], settings).stdout)
    for line in out:
        *numbers, headers = line[:-1].split(b" ", 4)
        at, timestamp, *sizes = map(int, numbers)
        key, value = [None if size < 0 else out.read(size) for size in sizes]
        pairs = [header.split(b"=") for header in headers.split(b",") if header]
        yield Record(at, timestamp, key, value, [(k.decode(), None if v == b"NULL" else v) for k, v in pairs])


def offset_at(topic, partition, timestamp):
    return int(kcat(["-Q", "-t", f"{topic}:{partition}:{timestamp}"], {}).stdout.split()[-1])


def member(topic, group, name):
    os.execvp("kcat", command(["-G", group, "-u", "-f", r"%p@%o\n", topic], {**LIBRDKAFKA_MEMBER, "client.id": name}))


serve(produce, consume, offset_at, member)
