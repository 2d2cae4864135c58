package io.tidemark.sim.queue;

import io.tidemark.model.TopicPartition;
import io.tidemark.server.share.DeadLetter;
import io.tidemark.server.share.DeadLetterWriter;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import java.util.List;
import java.util.Objects;

/** Stands for the producer with which a broker writes dead letters, and finds them in the log. */
record DeadLetters(SimCluster cluster) {
    /** The checks do not keep headers, so those that name the source become the key. */
    DeadLetterWriter writerOf(ProcessThreads broker) {
        return (target, letter, callback) -> {
            TopicPartition source =
                    new TopicPartition(header(letter, "topic"), Integer.parseInt(header(letter, "partition")));
            RecordMark record =
                    new RecordMark(0, source + "@" + header(letter, "offset"), LogContents.text(letter.value()));
            new Calls(cluster, broker).produce(target, List.of(record), error -> callback.accept(error, ""));
        };
    }

    /** All that were ever committed for that offset. */
    List<RecordMark> of(TopicPartition source, long offset) {
        String key = source + "@" + offset;
        return cluster.checks().durability().committed(SimQueue.DEAD_LETTERS, 0).stream()
                .flatMap(batch -> batch.records().stream())
                .filter(letter -> key.equals(letter.key()))
                .toList();
    }

    private static String header(DeadLetter letter, String name) {
        return letter.headers().stream()
                .filter(header -> header.key().equals("__dlq.errors." + name))
                .map(header -> Objects.requireNonNull(LogContents.text(header.value())))
                .findFirst()
                .orElseThrow();
    }
}
