package io.tidemark.cli.console.records;

import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Explanation;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import io.tidemark.client.consumer.TopicDeletedException;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Reads with the client's consumer, without a group. For one thread.
 *
 * <p>A consumer holds two responses for each leader, a response has at least one whole batch of up to 63 MiB, and a poll decompresses all
 * records that it returns. To bound the heap, only one source of a console reads at a time, from one leader, one record with each poll,
 * and it drops what it has fetched ahead when its turn ends.
 */
final class ConsumerSource implements Source {
    /** A turn ends after this time, unless nothing has arrived. */
    static final Duration TURN = Duration.ofMillis(300);

    /** For a filter, which may have to read everything. */
    static final int FETCH_BYTES = 1 << 20;

    /** Without a filter, a few records of each partition fill the page. */
    private static final int SMALL_FETCH_BYTES = 64 << 10;

    /** What a record that a turn must pass over counts as, at least: each costs a poll. */
    private static final int MIN_UNWANTED_BYTES = 128;

    /** Only offsets that exist are read, and a fetch that waits at the end of one partition delays that of the next. */
    private static final Duration FETCH_WAIT = Duration.ofMillis(2);

    private static final Duration POLL = Duration.ofMillis(100);

    /** How long a failing look-up of offsets is repeated. Only the next {@link #extent} notices a deleted topic or an offline partition. */
    private static final Duration LOOKUP_RETRIES = Duration.ofSeconds(2);

    private final ClusterOptions cluster;
    private final Admin admin;
    private final Clock clock;
    private final Semaphore turn;
    private final Query query;
    private final Consumer consumer;

    /** By partition, as of the last {@link #extent}. */
    private final Map<Integer, Integer> leaders = new HashMap<>();

    /** @param turn has one permit for all sources, and is fair */
    ConsumerSource(Context context, Semaphore turn, Query query) {
        this.cluster = context.cluster();
        this.admin = context.admin();
        this.clock = context.sampling().clock();
        this.turn = turn;
        this.query = query;
        int fetchBytes = query.filter().matchesAll() ? SMALL_FETCH_BYTES : FETCH_BYTES;
        ConsumerConfig config = new ConsumerConfig(
                context.bootstrap().now(context.watch()),
                ConsumerConfig.OnOutOfRange.FAIL,
                fetchBytes,
                fetchBytes,
                FETCH_WAIT,
                cluster.timeout(),
                query.isolation());
        this.consumer = Tidemark.consumer(config, cluster.tls(), cluster.tokens());
    }

    @Override
    public Extent extent() {
        Metadata.Topic topic = new TopicLookup(cluster, cannotRead()).find(admin, query.topic());
        Integer only = query.partition();
        if (only != null && !topic.partitions().containsKey(only)) {
            throw TopicLookup.noPartition(cannotRead(), topic, only);
        }
        List<TopicPartition> online = new ArrayList<>();
        SortedSet<Integer> offline = new TreeSet<>();
        for (Metadata.Partition each : topic.partitions().values()) {
            if (only != null && only != each.partition()) {
                continue;
            }
            if (each.isOffline()) {
                offline.add(each.partition());
            } else {
                leaders.put(each.partition(), each.leader());
                online.add(new TopicPartition(query.topic(), each.partition()));
            }
        }
        try {
            return new Extent(topic.topicId(), logs(online), offline);
        } catch (TidemarkException e) {
            throw explain(e);
        }
    }

    private SortedMap<Integer, Extent.Log> logs(List<TopicPartition> partitions) {
        Map<TopicPartition, Long> starts = consumer.offsetsAt(partitions, LogPosition.EARLIEST, LOOKUP_RETRIES);
        Map<TopicPartition, Long> wanted =
                LogPosition.EARLIEST.equals(query.start().position())
                        ? starts
                        : query.start().offsetsIn(consumer, partitions, LOOKUP_RETRIES);
        Map<TopicPartition, Long> highWatermarks = consumer.highWatermarks(partitions, LOOKUP_RETRIES);
        SortedMap<Integer, Extent.Log> logs = new TreeMap<>();
        consumer.offsetsAt(partitions, LogPosition.LATEST, LOOKUP_RETRIES)
                .forEach((each, end) -> logs.put(
                        each.partition(),
                        new Extent.Log(
                                Objects.requireNonNull(starts.get(each)),
                                Objects.requireNonNull(wanted.get(each)),
                                end,
                                Objects.requireNonNull(highWatermarks.get(each)))));
        return logs;
    }

    @Override
    public Map<Integer, Long> read(String topicId, List<Part> parts, BooleanSupplier isWanted) {
        int partition = parts.getFirst().partition();
        Integer leader = leaders.get(partition);
        List<Part> ofLeader = parts.stream()
                .filter(part -> part.partition() == partition
                        || (leader != null && leader.equals(leaders.get(part.partition()))))
                .toList();
        turn.acquireUninterruptibly();
        try {
            Turn reading = new Turn(ofLeader);
            consumer.assign(query.topic(), topicId, reading.positions);
            return reading.run(partition, isWanted);
        } catch (OffsetOutOfRangeException e) {
            throw e.offset() < e.earliest() ? e : explain(e);
        } catch (TidemarkException e) {
            throw explain(e);
        } catch (InvalidBatchException | LogTruncatedException e) {
            throw new CommandFailure(ExitCode.FAILED, cannotRead() + ": " + e.getMessage());
        } catch (OutOfMemoryError e) {
            String where = ofLeader.size() == 1 ? "partition " + partition : "a partition of broker " + leader;
            throw new CommandFailure(
                    ExitCode.FAILED,
                    cannotRead() + ": a batch of " + where + " does not fit into the console's heap",
                    "start the console with a larger one, such as TIDEMARK_HEAP_OPTS=-Xmx1g");
        } finally {
            endTurn();
        }
    }

    /** The polls of one {@link #read}. */
    private final class Turn {
        private final SortedMap<Integer, Long> positions = new TreeMap<>();
        private final Map<TopicPartition, Part> unfinished = new HashMap<>();
        private boolean hasAdvanced;

        /** A finished part stays assigned, because a new assignment would drop what was fetched of the others. */
        private long unwantedBytes;

        Turn(List<Part> parts) {
            for (Part part : parts) {
                positions.put(part.partition(), part.range().first());
                unfinished.put(new TopicPartition(query.topic(), part.partition()), part);
            }
        }

        Map<Integer, Long> run(int firstPartition, BooleanSupplier isWanted) {
            long startNs = clock.monotonicNs();
            while (!unfinished.isEmpty() && unwantedBytes < SMALL_FETCH_BYTES) {
                long tookNs = clock.monotonicNs() - startNs;
                if (hasAdvanced ? tookNs > TURN.toNanos() : !isWanted.getAsBoolean()) {
                    break;
                }
                if (tookNs > cluster.timeout().toNanos()) {
                    throw new CommandFailure(
                            ExitCode.TIMED_OUT,
                            cannotRead() + ": the leader of partition " + firstPartition + " does not respond");
                }
                pollOne();
            }
            return positions;
        }

        /** A method of its own, so that no variable keeps the record alive during the next poll. */
        private void pollOne() {
            TopicPartition satisfied = null;
            for (ConsumerRecord polled : consumer.poll(POLL, 1)) {
                Part part = unfinished.get(polled.partition());
                if (part == null) {
                    unwantedBytes += Math.max(MIN_UNWANTED_BYTES, Match.sizeOf(polled.record()));
                } else if (polled.offset() >= part.range().end() || !part.sink().test(polled)) {
                    satisfied = polled.partition();
                }
            }
            // A poll also passes the offsets without records in other partitions than its record's.
            unfinished
                    .entrySet()
                    .removeIf(each -> advance(each.getKey(), each.getValue().range()));
            unfinished.remove(satisfied);
        }

        /** Returns whether the range has been read. */
        private boolean advance(TopicPartition partition, Range range) {
            long position = consumer.position(partition);
            positions.put(partition.partition(), position);
            hasAdvanced |= position > range.first();
            return position >= range.end();
        }
    }

    private void endTurn() {
        try {
            consumer.assign(new TreeMap<>());
            // Only a poll frees what was fetched for a former assignment.
            consumer.poll(Duration.ZERO);
        } finally {
            turn.release();
        }
    }

    private CommandFailure explain(TidemarkException failure) {
        CommandFailure explained = cluster.explain(cannotRead(), failure);
        return failure.error().isRetriable() && !(failure instanceof TopicDeletedException)
                ? new CommandFailure(
                        ExitCode.TIMED_OUT,
                        String.valueOf(explained.getMessage()),
                        Explanation.afterRepeatedRead(explained))
                : explained;
    }

    private String cannotRead() {
        return "cannot read topic " + query.topic();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
