package io.tidemark.mirror.copy;

import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.copy.PartitionCopy.Step;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a broker of the source, with the mirrors that it leads. One call is outstanding at a time: the checks that are due, then
 * a fetch. The first failure ends it. Confined to its lane.
 */
final class Fetcher {
    /** While a mirror waits for its followers or the throttle, no fetch waits longer. */
    private static final Duration SHORT_WAIT = Duration.ofMillis(5);

    /** A full response's last batch may be fetched twice. Responses of one batch would so halve a throttled link's rate. */
    private static final long BATCHES_PER_REPEAT = 8;

    private static final String THROTTLED = "the source throttles the link: a quota there withholds the records";
    private static final String NOT_LOADED =
            "the source has more records, and sends none: if they are in its remote storage, that takes"
                    + " longer than its remote.fetch.max.wait.ms";
    private static final String MAY_BE_COMPACTED =
            "the source has more offsets, and sends no record: it may have compacted away its last ones";

    private final LinkCopier link;
    private final FetchSession session;

    /** Those that have last got records are last, so that a full response starves none. */
    private final Map<TopicPartition, MirroredReplica> replicas = new LinkedHashMap<>();

    private @Nullable SourceConnection connection;
    private Cancellable timer = () -> {};
    private boolean isCalling;
    private boolean hasChecked;
    private boolean isClosed;

    Fetcher(LinkCopier link, int brokerId) {
        this.link = link;
        this.session = new FetchSession(link.rules());
        call(link.source().open(brokerId), opened -> connection = opened);
    }

    void add(MirroredReplica replica) {
        replicas.put(replica.name(), replica);
        session.renew(replica.name());
        if (!isCalling) {
            nextAfter(Duration.ZERO);
        }
    }

    boolean isEmpty() {
        return replicas.isEmpty();
    }

    boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
        timer.cancel();
        if (connection != null) {
            connection.close();
        }
    }

    private void nextAfter(Duration delay) {
        timer.cancel();
        timer = link.loop().schedule(delay, this::next);
    }

    private void next() {
        if (isCalling || isClosed) {
            return;
        }
        long nowNs = link.nowNs();
        List<MirroredReplica> ready = new ArrayList<>();
        for (Iterator<MirroredReplica> all = replicas.values().iterator(); all.hasNext(); ) {
            MirroredReplica replica = all.next();
            Step step = replica.copy().step();
            if (replica.isOver() || step == Step.LOCATE || step == Step.REPORT) {
                all.remove();
                link.locate(replica);
            } else if (replica.blocker().isEmpty()) {
                ready.add(replica);
            }
        }
        if (ready.isEmpty() || link.isPaused()) {
            nextAfter(link.settings().times().tick());
        } else if (hasChecked || !check(ready, nowNs)) {
            hasChecked = false;
            fetch(ready, nowNs);
        }
    }

    /** Returns whether a check was due. A fetch follows each round of them, so that no mirror's checks starve the others. */
    private boolean check(List<MirroredReplica> ready, long nowNs) {
        SortedMap<TopicPartition, OffsetQueries.EpochQuery> epochs = new TreeMap<>();
        boolean checksStart = false;
        for (MirroredReplica replica : ready) {
            PartitionCopy copy = replica.copy();
            if (!replica.isHeldBack()) {
                copy.checkAfterPause(session.usesIds(), nowNs);
            }
            if (copy.step() == Step.CHECK_EPOCH || copy.step() == Step.FILL_GAP) {
                epochs.put(replica.name(), copy.epochQuery(replica.local()));
            }
            checksStart |= copy.step() == Step.CHECK_START;
        }
        if (!epochs.isEmpty()) {
            Map<TopicPartition, MirroredReplica> asked = asked(epochs.keySet());
            call(queries().epochEnds(epochs), found -> {
                deliver(asked, found, (replica, end) -> replica.onEpochEnd(end, link.nowNs()));
                checkStarts();
            });
        } else if (checksStart) {
            checkStarts();
        }
        return isCalling;
    }

    private void checkStarts() {
        hasChecked = true;
        SortedMap<TopicPartition, Integer> epochs = new TreeMap<>();
        replicas.forEach((name, replica) -> {
            if (replica.copy().step() == Step.CHECK_START) {
                epochs.put(name, replica.copy().leader().epoch());
            }
        });
        if (!epochs.isEmpty()) {
            Map<TopicPartition, MirroredReplica> asked = asked(epochs.keySet());
            call(
                    queries().offsets(epochs, OffsetQueries.EARLIEST, Isolation.READ_UNCOMMITTED),
                    found -> deliver(
                            asked,
                            found,
                            (replica, start) -> replica.copy().onLogStart(start, replica.local(), link.nowNs())));
        }
    }

    private void fetch(List<MirroredReplica> ready, long nowNs) {
        int share = link.responseBytes();
        int allowance = link.allowance(nowNs);
        long usefulBytes = allowance;
        boolean needsTime = false;
        Map<TopicPartition, FetchSession.Entry> wanted = new LinkedHashMap<>();
        for (MirroredReplica replica : ready) {
            PartitionCopy copy = replica.copy();
            if (allowance > 0 && copy.step() == Step.FETCH && !replica.isHeldBack()) {
                usefulBytes = Math.max(usefulBytes, BATCHES_PER_REPEAT * copy.repeatedBytes());
                wanted.put(
                        replica.name(),
                        new FetchSession.Entry(
                                copy.fetchId(),
                                copy.leader().epoch(),
                                copy.fetchOffset(replica.local()),
                                copy.size().within(share)));
                needsTime |= copy.size().isReduced() && copy.isBehind(replica.local()) && !replica.isCompacted();
            }
        }
        if (wanted.isEmpty()) {
            boolean hasChecks =
                    ready.stream().anyMatch(replica -> replica.copy().step() != Step.FETCH);
            nextAfter(hasChecks ? Duration.ZERO : SHORT_WAIT);
            return;
        }
        MirrorSettings.Times times = link.settings().times();
        // Kafka 3.6 and 3.7 cancel a read of remote storage when the fetch's wait ends.
        Duration wait = wanted.size() < ready.size() && !needsTime ? SHORT_WAIT : times.maxWait();
        SourceConnection open = Objects.requireNonNull(connection);
        int maxBytes = (int) Math.min(share, usefulBytes);
        FetchSession.Call next = session.next(wanted, open.version(FetchMessages.API), (int) wait.toMillis(), maxBytes);
        Map<TopicPartition, MirroredReplica> asked = asked(wanted.keySet());
        call(
                open.call(
                                FetchMessages.API,
                                next.version(),
                                next.request(),
                                times.timeout().plus(wait))
                        .thenApply(session::onResponse),
                results -> {
                    if (results.isWithheld()) {
                        askForEnds(asked, wanted);
                    } else {
                        onFetched(asked, results, nowNs);
                    }
                });
    }

    /** A quota on bytes does not withhold offsets, so the lag stays known. */
    private void askForEnds(
            Map<TopicPartition, MirroredReplica> asked, Map<TopicPartition, FetchSession.Entry> wanted) {
        SortedMap<TopicPartition, Integer> epochs = new TreeMap<>();
        wanted.forEach((name, entry) -> epochs.put(name, entry.currentEpoch()));
        long askedNs = link.nowNs();
        call(queries().offsets(epochs, OffsetQueries.LATEST, Isolation.READ_UNCOMMITTED), ends -> {
            deliver(asked, ends, (replica, end) -> replica.copy().onWithheld(end, askedNs, link.nowNs()));
            starve(asked, behind(asked), replica -> THROTTLED);
        });
    }

    private static Set<TopicPartition> behind(Map<TopicPartition, MirroredReplica> asked) {
        Set<TopicPartition> behind = new HashSet<>();
        asked.forEach((name, replica) -> {
            if (replica.copy().isBehind(replica.local())) {
                behind.add(name);
            }
        });
        return behind;
    }

    private void starve(
            Map<TopicPartition, MirroredReplica> asked,
            Set<TopicPartition> starved,
            Function<MirroredReplica, String> why) {
        asked.forEach((name, replica) -> {
            if (starved.contains(name)) {
                replica.copy().onStarved(why.apply(replica), link.responseBytes(), link.nowNs());
            } else {
                replica.copy().onServed();
            }
        });
    }

    private void onFetched(Map<TopicPartition, MirroredReplica> asked, FetchSession.Results results, long askedNs) {
        long nowNs = link.nowNs();
        Set<TopicPartition> behind = behind(asked);
        // Kafka reads one partition's remote storage for each response, so the others may only be waiting for their
        // turn.
        boolean isServed = results.partitions().entrySet().stream()
                .anyMatch(each -> each.getValue().hasRecords() && behind.contains(each.getKey()));
        Set<TopicPartition> starved = isServed ? Set.of() : behind;
        starve(asked, starved, replica -> replica.isCompacted() ? MAY_BE_COMPACTED : NOT_LOADED);
        if (results.isIncremental()) {
            asked.forEach((name, replica) -> {
                if (!results.partitions().containsKey(name)) {
                    replica.copy().onUnchanged(askedNs, nowNs);
                    if (starved.contains(name) && !replica.copy().lag().isEndConfirmed()) {
                        // The end may have been damaged, and a session does not repeat that of an idle partition.
                        session.renew(name);
                    }
                }
            });
        }
        deliver(asked, results.partitions(), (replica, result) -> {
            link.onFetched(result.records().remaining(), nowNs);
            replica.onFetched(result, askedNs, nowNs);
            if (result.hasRecords()) {
                replica.copy().size().onRecords(link.responseBytes());
            }
            if (result.hasRecords() && replicas.remove(replica.name(), replica)) {
                replicas.put(replica.name(), replica);
            }
        });
        Objects.requireNonNull(connection).releaseRecords();
    }

    /** The next leadership of a partition must not get the response to its predecessor's call. */
    private Map<TopicPartition, MirroredReplica> asked(Set<TopicPartition> names) {
        Map<TopicPartition, MirroredReplica> asked = new LinkedHashMap<>();
        names.forEach(name -> asked.put(name, replicas.get(name)));
        return asked;
    }

    private static <T> void deliver(
            Map<TopicPartition, MirroredReplica> asked,
            Map<TopicPartition, T> results,
            BiConsumer<MirroredReplica, T> step) {
        results.forEach((name, result) -> {
            MirroredReplica replica = Objects.requireNonNull(asked.get(name));
            if (replica.leads()) {
                replica.guarded(() -> step.accept(replica, result));
            }
        });
    }

    private OffsetQueries queries() {
        return new OffsetQueries(link.source(), Objects.requireNonNull(connection));
    }

    private <T> void call(CompletableFuture<T> response, Consumer<T> onResponse) {
        isCalling = true;
        SourceException.settle(
                response,
                link.loop(),
                value -> {
                    isCalling = false;
                    if (!isClosed) {
                        onResponse.accept(value);
                        next();
                    } else if (value instanceof SourceConnection late) {
                        late.close();
                    }
                },
                this::onFailure);
    }

    private void onFailure(SourceException failure) {
        if (isClosed) {
            return;
        }
        close();
        long nowNs = link.nowNs();
        for (MirroredReplica replica : replicas.values()) {
            if (replica.copy().step() != Step.REPORT && replica.copy().step() != Step.LOCATE) {
                replica.copy().retry(failure.getMessage(), nowNs);
            }
            link.locate(replica);
        }
        replicas.clear();
    }
}
