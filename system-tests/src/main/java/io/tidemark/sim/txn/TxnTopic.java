package io.tidemark.sim.txn;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The topics that transactions write to. Each has one partition on the brokers 1 to 3, and they are led in this order. */
public enum TxnTopic {
    KEPT(""),
    COMPACTED("cleanup.policy=compact min.cleanable.dirty.ratio=0.01 delete.retention.ms=50 segment.ms=100"),
    EXPIRING("retention.bytes=300 segment.ms=100");

    private static final int REPLICAS = 3;
    private static final Pattern CONFIG = Pattern.compile("(\\S+)=(\\S+)");

    private final String configs;

    TxnTopic(String configs) {
        this.configs = configs;
    }

    /** The topic's name. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Its only partition. */
    public TopicPartition partition() {
        return new TopicPartition(text(), 0);
    }

    TopicSpec spec(int brokers) {
        int count = Math.min(REPLICAS, brokers);
        List<Integer> replicas =
                IntStream.rangeClosed(1, count).boxed().collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(replicas, -List.of(values()).indexOf(this));
        SortedMap<String, String> all = new TreeMap<>();
        CONFIG.matcher(configs).results().forEach(each -> all.put(each.group(1), each.group(2)));
        all.put("segment.bytes", "1024");
        return new TopicSpec(text(), 0, 0, all, List.of(replicas));
    }
}
