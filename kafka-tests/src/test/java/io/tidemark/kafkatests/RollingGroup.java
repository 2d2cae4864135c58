package io.tidemark.kafkatests;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** One application whose instances are replaced one by one, and what they have read together. They commit automatically. */
final class RollingGroup {
    static final String TOPIC = "roll";
    static final int PARTITIONS = 12;

    /** Debian's librdkafka is older than KIP-848. */
    private static final String PYTHON = System.getProperty("tidemark.librdkafka.python");

    enum Style {
        JAVA_EAGER(true, "org.apache.kafka.clients.consumer.RangeAssignor"),
        JAVA_COOPERATIVE(true, "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"),
        JAVA_STATIC(true, "org.apache.kafka.clients.consumer.RangeAssignor"),
        LIBRDKAFKA_EAGER(false, "range"),
        LIBRDKAFKA_COOPERATIVE(false, "cooperative-sticky");

        private final boolean isJava;
        private final String assignor;

        Style(boolean isJava, String assignor) {
            this.isJava = isJava;
            this.assignor = assignor;
        }

        boolean isInstalled() {
            return isJava || PYTHON != null;
        }
    }

    /** @param failure of the first client that failed; otherwise empty */
    record Outcome(long missing, long repeated, List<Long> pausesMs, String failure) {
        long longestPauseMs() {
            return Collections.max(pausesMs);
        }
    }

    private record Instance(String clientId, boolean isUpgraded, Member member) {}

    /** Java's cooperative consumer makes its automatic commit before it joins, and reads on until it learns what to give up. */
    private record CommitOnRevocation(KafkaConsumer<?, ?> consumer) implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            try {
                consumer.commitSync();
            } catch (CommitFailedException | RebalanceInProgressException e) {
                System.out.println("records may be repeated: " + e);
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {}
    }

    final Style style;
    private final String bootstrap;
    private final LongSupplier clockMs;
    private final Map<Integer, Instance> instances = new TreeMap<>();
    private final BitSet read = new BitSet();
    private final Map<Integer, Long> lastReadMs = new HashMap<>();
    /** The longest pause of a partition in each step. */
    private final List<Long> pausesMs = new ArrayList<>();

    private int started;
    private long repeated;
    private String failure = "";

    RollingGroup(Style style, String bootstrap, LongSupplier clockMs) {
        this.style = style;
        this.bootstrap = bootstrap;
        this.clockMs = clockMs;
    }

    /** Stops the seat's instance, if it has one, and starts the next. */
    void replace(int seat, boolean isUpgraded) throws Exception {
        Instance old = instances.get(seat);
        if (old != null) {
            beginStep();
            old.member().stop().close();
        }
        String clientId = "instance-" + started++;
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "client.id", clientId));
        settings.putAll(Map.of("group.id", style.name(), "auto.offset.reset", "earliest"));
        settings.putAll(
                isUpgraded
                        ? Map.of("group.protocol", "consumer")
                        : Map.of("group.protocol", "classic", "partition.assignment.strategy", style.assignor));
        if (style == Style.JAVA_STATIC) {
            settings.put("group.instance.id", "seat-" + seat);
        }
        Member member = Member.thread(getClass().getClassLoader(), (output, stopped) -> run(settings, stopped));
        instances.put(seat, new Instance(clientId, isUpgraded, member));
    }

    private void run(Map<String, Object> settings, AtomicBoolean stopped) throws InterruptedException {
        try {
            if (style.isJava) {
                runJava(settings, stopped);
            } else {
                runLibrdkafka(settings, stopped);
            }
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        }
    }

    private void runJava(Map<String, Object> settings, AtomicBoolean stopped) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            if (style == Style.JAVA_COOPERATIVE) {
                consumer.subscribe(List.of(TOPIC), new CommitOnRevocation(consumer));
            } else {
                consumer.subscribe(List.of(TOPIC));
            }
            while (!stopped.get()) {
                consumer.poll(Duration.ofMillis(100)).forEach(each -> onRead(each.partition(), each.offset()));
            }
        }
    }

    private void runLibrdkafka(Map<String, Object> settings, AtomicBoolean stopped)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(PYTHON, "-B", "src/test/resources/drivers/rolling-member.py", TOPIC));
        settings.forEach((key, value) -> command.add(key + "=" + value));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Thread reader = new Thread(() -> process.inputReader()
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> onRead(Integer.parseInt(words[0]), Long.parseLong(words[1]))));
        reader.start();
        while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
            if (stopped.get()) {
                process.getOutputStream().close();
            }
        }
        reader.join();
        if (process.exitValue() != 0) {
            throw new IOException("librdkafka ended with status " + process.exitValue());
        }
    }

    private synchronized void onRead(int partition, long offset) {
        int index = Math.toIntExact(offset * PARTITIONS + partition);
        repeated += read.get(index) ? 1 : 0;
        read.set(index);
        long nowMs = clockMs.getAsLong();
        long pauseMs = nowMs - lastReadMs.getOrDefault(partition, nowMs);
        lastReadMs.put(partition, nowMs);
        int step = pausesMs.size() - 1;
        if (step >= 0) {
            pausesMs.set(step, Math.max(pausesMs.get(step), pauseMs));
        }
    }

    private synchronized void beginStep() {
        pausesMs.add(0L);
    }

    private synchronized void onFailure(Exception cause) {
        failure = failure.isEmpty() ? cause.toString() : failure;
    }

    synchronized boolean hasFailed() {
        return !failure.isEmpty();
    }

    /** Whether the coordinator describes exactly these instances, each with its protocol and its share. */
    boolean isStable(Admin admin) throws Exception {
        ConsumerGroupDescription group =
                admin.describeConsumerGroups(List.of(style.name())).all().get().get(style.name());
        Map<String, Boolean> expected = new TreeMap<>();
        instances.values().forEach(each -> expected.put(each.clientId(), each.isUpgraded()));
        Map<String, Boolean> described = new TreeMap<>();
        group.members()
                .forEach(each -> described.put(each.clientId(), each.upgraded().orElse(false)));
        return group.groupState() == GroupState.STABLE
                && group.type() == (expected.containsValue(true) ? GroupType.CONSUMER : GroupType.CLASSIC)
                && described.equals(expected)
                && group.members().stream()
                        .allMatch(each -> each.assignment().topicPartitions().size() >= PARTITIONS / instances.size());
    }

    /** Whether it has read the record before this offset in every partition. */
    synchronized boolean hasReached(int end) {
        return end == 0 || read.nextClearBit((end - 1) * PARTITIONS) >= end * PARTITIONS;
    }

    synchronized Outcome outcome(int end) {
        return new Outcome(
                (long) end * PARTITIONS - read.get(0, end * PARTITIONS).cardinality(),
                repeated,
                List.copyOf(pausesMs),
                failure);
    }

    void stop() throws Exception {
        instances.values().forEach(each -> each.member().kill().run());
        for (Instance each : instances.values()) {
            each.member().stop().close();
        }
    }
}
