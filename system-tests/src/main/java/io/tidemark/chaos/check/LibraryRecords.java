package io.tidemark.chaos.check;

import io.tidemark.chaos.check.ClientAnomaly.Violation;
import io.tidemark.chaos.model.ClientEvent;
import io.tidemark.chaos.model.ClientEvent.Kind;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.Progress;
import io.tidemark.chaos.model.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares what one library's clients wrote and read with the final read of its topic. Pure. */
final class LibraryRecords {
    private final Progress progress;
    private final Duration producerExpiration;
    private final List<Delivery> finalRead;
    private final Map<Sent, ClientEvent> writes = new HashMap<>();
    private final Map<Integer, NavigableSet<Long>> finalOffsets = new HashMap<>();
    private final List<ClientAnomaly> anomalies = new ArrayList<>();

    private record Sent(int partition, long value) {
        static Sent of(Delivery record) {
            return new Sent(record.key(), record.value());
        }
    }

    private record Writer(Role role, int partition) {}

    private LibraryRecords(Progress progress, Duration producerExpiration) {
        this.progress = progress;
        this.producerExpiration = producerExpiration;
        this.finalRead = progress.finalRead();
        progress.events().stream()
                .filter(ClientEvent::isWrite)
                .forEach(write -> write.records().forEach(record -> writes.put(Sent.of(record), write)));
        finalRead.forEach(record -> offsetsOf(record.key()).add(record.offset()));
    }

    /** Needs a final read that has reached the end. */
    static List<ClientAnomaly> check(Progress progress, Duration producerExpiration) {
        LibraryRecords records = new LibraryRecords(progress, producerExpiration);
        records.checkWrites();
        records.checkReads();
        records.checkDelivery(Role.MEMBER);
        records.checkDelivery(Role.ASSIGNED);
        records.checkPositions();
        return records.anomalies;
    }

    private void checkWrites() {
        Set<Sent> stored = new HashSet<>();
        Map<Writer, Long> latest = new HashMap<>();
        for (Delivery record : finalRead) {
            ClientEvent write = writes.get(Sent.of(record));
            if (write == null) {
                continue;
            }
            if (!stored.add(Sent.of(record))) {
                anomalies.add(ClientAnomaly.of(Violation.DUPLICATE, write, text(record))
                        .excusedBy(SameOnKafka.duplicate(write, producerExpiration)));
            } else if (write.kind() == Kind.ACKNOWLEDGED
                    && latest.merge(new Writer(write.role(), record.key()), record.value(), Math::max)
                            > record.value()) {
                anomalies.add(ClientAnomaly.of(Violation.REORDERED, write, text(record) + " follows a later one"));
            }
        }
        for (ClientEvent write : progress.events()) {
            List<Delivery> missing = write.records().stream()
                    .filter(record -> write.isWrite() && !stored.contains(Sent.of(record)))
                    .toList();
            if (write.kind() == Kind.ACKNOWLEDGED) {
                missing.forEach(record -> anomalies.add(ClientAnomaly.of(Violation.LOST, write, text(record))));
            } else if (write.role().isTransactional()
                    && !missing.isEmpty()
                    && missing.size() < write.records().size()) {
                anomalies.add(ClientAnomaly.of(Violation.TORN, write, text(missing.getFirst()) + " is missing"));
            }
        }
    }

    private void checkReads() {
        Set<Delivery> stored = new HashSet<>(finalRead);
        for (ClientEvent read : progress.events()) {
            if (read.kind() != Kind.READ) {
                continue;
            }
            for (Delivery record : read.records()) {
                ClientEvent write = writes.get(Sent.of(record));
                if (write == null) {
                    anomalies.add(ClientAnomaly.of(Violation.UNKNOWN_RECORD, read, text(record)));
                } else if (write.kind() == Kind.ABORTED) {
                    anomalies.add(ClientAnomaly.of(Violation.ABORTED_READ, read, text(record)));
                } else if (!stored.contains(record)) {
                    anomalies.add(ClientAnomaly.of(Violation.READS_DIFFER, read, text(record)));
                }
            }
        }
    }

    private void checkDelivery(Role consumer) {
        List<Delivery> missed = progress.undelivered(consumer);
        if (!missed.isEmpty()) {
            String text = missed.size() + " records, the first of them " + text(missed.getFirst());
            anomalies.add(new ClientAnomaly(
                    Violation.UNDELIVERED, consumer, Finding.Example.NO_TIME, text, Optional.empty()));
        }
    }

    /**
     * Without a member id nothing fences a commit, so one with an unknown outcome may be stored at any later time. Going back to
     * the committed offset is right at any time, because kafkajs does that when it joins again.
     */
    private void checkPositions() {
        Map<Integer, Long> committed = new HashMap<>();
        List<Delivery> possiblyCommitted = new ArrayList<>();
        Map<Integer, Long> positions = new HashMap<>();
        List<Delivery> forSuccessor = new ArrayList<>();
        for (ClientEvent event : progress.events()) {
            if (event.role() != Role.ASSIGNED) {
                continue;
            }
            switch (event.kind()) {
                case STARTED -> {
                    positions.clear();
                    forSuccessor.forEach(offset -> committed.put(offset.key(), offset.offset()));
                    forSuccessor.clear();
                }
                case OFFSETS_COMMITTED -> forSuccessor.addAll(event.records());
                case OFFSETS_UNKNOWN -> possiblyCommitted.addAll(event.records());
                case READ -> {
                    for (Delivery record : event.records()) {
                        long start = committed.getOrDefault(record.key(), 0L);
                        long position = positions.getOrDefault(record.key(), start);
                        Stream<Long> others = Stream.concat(possiblyCommitted.stream(), forSuccessor.stream())
                                .filter(offset -> offset.key() == record.key())
                                .map(Delivery::offset);
                        checkPosition(event, record, position, Stream.concat(Stream.of(start), others));
                        positions.put(record.key(), record.offset() + 1);
                    }
                }
                default -> {}
            }
        }
    }

    private void checkPosition(ClientEvent read, Delivery record, long position, Stream<Long> commits) {
        NavigableSet<Long> offsets = offsetsOf(record.key());
        // One that the final read lacks is reported as that.
        if (offsets.contains(record.offset())
                && Stream.concat(Stream.of(position), commits)
                        .noneMatch(from -> Long.valueOf(record.offset()).equals(offsets.ceiling(from)))) {
            anomalies.add(ClientAnomaly.of(
                    Violation.WRONG_POSITION, read, text(record) + " is not the first from offset " + position));
        }
    }

    private NavigableSet<Long> offsetsOf(int partition) {
        return finalOffsets.computeIfAbsent(partition, _ -> new TreeSet<>());
    }

    private static String text(Delivery record) {
        return record.value() + (record.offset() < 0 ? "" : "@" + record.offset()) + " of partition " + record.key();
    }
}
