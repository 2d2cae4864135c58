package io.tidemark.txn;

import io.tidemark.groups.Deadlines;
import io.tidemark.groups.Evictable;
import io.tidemark.groups.Now;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnState;
import io.tidemark.txn.StoredTxn.Cause;
import io.tidemark.txn.Transitions.Step;
import io.tidemark.txn.TxnDecision.Action;
import io.tidemark.txn.TxnDecision.AllocateProducerId;
import io.tidemark.txn.TxnDecision.CountEnd;
import io.tidemark.txn.TxnDecision.Reply;
import io.tidemark.txn.TxnDecision.Result;
import io.tidemark.txn.TxnDecision.TxnRecord;
import io.tidemark.txn.TxnDecision.WriteMarker;
import io.tidemark.txn.TxnEvent.Evict;
import io.tidemark.txn.TxnEvent.ListIds;
import io.tidemark.txn.TxnEvent.MarkerWritten;
import io.tidemark.txn.TxnEvent.ProducerIdAllocated;
import io.tidemark.txn.TxnEvent.Submitted;
import io.tidemark.txn.TxnRequest.Abort;
import io.tidemark.txn.TxnRequest.Add;
import io.tidemark.txn.TxnRequest.Describe;
import io.tidemark.txn.TxnRequest.End;
import io.tidemark.txn.TxnRequest.Init;
import io.tidemark.txn.TxnRequest.Verify;
import io.tidemark.txn.TxnResponse.Described;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.txn.TxnResponse.Listed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides for the transactional ids of one partition of the transaction topic: their timeouts, markers and waiting requests.
 * {@link Transitions} has the protocol. Mutable, and confined to one thread.
 */
public final class TxnShard {
    static final int MAX_WAITERS = 64;
    static final long MAX_WAIT_MS = 2_000;
    static final long FIRST_RETRY_MS = 10;
    static final long MAX_RETRY_MS = 500;
    /** How long the record of a completion waits for the id's next request, whose record then replaces it. */
    static final long COMPLETE_DELAY_MS = 100;

    private final Environment environment;
    private final SortedMap<String, Entry> entries = new TreeMap<>();
    /** The requests of producers that wait for markers or for a producer id, and those behind them. No queue is empty. */
    private final SortedMap<String, Deque<Waiter>> waiters = new TreeMap<>();

    private final Set<String> allocating = new HashSet<>();
    private final SortedSet<String> unreadable = new TreeSet<>();
    private final Deadlines<Timer> timers =
            new Deadlines<>(Comparator.comparing(Timer::id).thenComparing(Timer::isForWaiter));
    private final IdleIds idle = new IdleIds();
    private long heapBytes;
    private long memoryRefusals;

    // The decision that is being made.
    private final List<Reply> replies = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private @Nullable TxnRecord record;
    private Now now;
    private long heapBytesElsewhere;

    /**
     * What is fixed for a shard.
     *
     * @param coordinatorEpoch the leader epoch of its partition
     * @param maxRecordBytes the largest batch that its partition takes
     * @param exists whether the broker's metadata has a partition
     */
    public record Environment(
            TxnSettings settings,
            int coordinatorEpoch,
            int maxRecordBytes,
            Predicate<TopicPartition> exists,
            SafetyRules rules) {}

    /**
     * @param sinceMs {@link StoredTxn#sinceMs} on the monotonic clock
     * @param unmarked the partitions of a prepared transaction that may lack its marker
     * @param retryMs the backoff that followed the last attempt to write the marker; 0 until one has failed
     * @param idle null while a transaction is open
     * @param isInherited whether its producer id was granted before the load
     */
    private record Entry(
            StoredTxn stored,
            long sinceMs,
            SortedSet<TopicPartition> unmarked,
            long retryMs,
            IdleIds.@Nullable Id idle,
            boolean isInherited) {}

    /** An id has a timer for its state, and one for its first waiter. */
    private record Timer(String id, boolean isForWaiter) {}

    private record Waiter(long token, TxnRequest request, long deadlineMs) {
        long heapBytes() {
            long bytes = 512 + 2L * request.transactionalId().length();
            if (request instanceof Add add) {
                return bytes + StoredTxn.heapBytes(add.partitions());
            }
            return request instanceof Verify verify ? bytes + StoredTxn.heapBytes(verify.partitions()) : bytes;
        }
    }

    /**
     * Builds a shard from the last value of each id in the whole log, all of it committed. A {@link TxnEvent.Tick} gives the first deadline.
     * Only the wall clock can say how much of a timeout has passed under other coordinators; if it is behind or unchecked, the timeout starts again.
     */
    public TxnShard(Environment environment, SortedMap<String, StoredTxn> values, Now now) {
        this.environment = environment;
        this.now = now;
        long newestMs =
                values.values().stream().mapToLong(StoredTxn::sinceMs).max().orElse(0);
        values.forEach((id, value) -> {
            // For eviction, measure age from the log's newest record, so that a wall clock that is ahead makes no id
            // look older.
            long idleSinceMs = now.monotonicMs() - Math.max(0, Math.min(newestMs, now.wallMs()) - value.sinceMs());
            apply(id, value, now.monotonicMs() - now.elapsedMs(value.sinceMs()), idleSinceMs, true);
            if (value.isPrepared() && environment.rules().keeps(SafetyRule.LOAD_RESUMES_MARKERS)) {
                timers.set(new Timer(id, false), now.monotonicMs());
            }
        });
    }

    /** @param heapBytesElsewhere the {@link #heapBytes} of the broker's other shards, which share one limit */
    public TxnDecision decide(TxnEvent event, Now now, long heapBytesElsewhere) {
        this.now = now;
        this.heapBytesElsewhere = heapBytesElsewhere;
        String id = "";
        switch (event) {
            case Submitted submitted -> {
                id = submitted.request().transactionalId();
                submit(id, submitted.token(), submitted.request());
            }
            case MarkerWritten written -> {
                id = written.transactionalId();
                onMarkerWritten(id, written.done());
            }
            case ProducerIdAllocated allocated -> {
                id = allocated.transactionalId();
                onProducerId(id, allocated.producerId());
            }
            case ListIds list -> {
                List<TxnDescription> all = entries.entrySet().stream()
                        .map(each -> describe(each.getKey(), each.getValue().stored(), Collections.emptySortedSet()))
                        .toList();
                replies.add(new Reply(list.token(), new Listed(all), false));
            }
            case Evict _ -> id = evict();
            default -> id = tick();
        }
        TxnDecision decision = new TxnDecision(id, record, List.copyOf(replies), List.copyOf(actions), timers.next());
        record = null;
        replies.clear();
        actions.clear();
        return decision;
    }

    /**
     * Stops serving these ids, whose records cannot be decoded, until a new producer or an abort replaces the record. Treated as unknown, such an id
     * would report a commit as failed that may have succeeded.
     */
    public void refuse(SortedSet<String> ids) {
        unreadable.addAll(ids);
        heapBytes += ids.stream().mapToLong(TxnShard::heapBytesOfUnreadable).sum();
    }

    /** The ids that are {@linkplain #refuse(SortedSet) refused}, as a view. */
    public Set<String> unreadable() {
        return unreadable;
    }

    /** The estimated heap of such an id. */
    public static long heapBytesOfUnreadable(String id) {
        return 128 + 2L * id.length();
    }

    /** The tokens of the requests that have no reply yet. */
    public List<Long> waiting() {
        return waiters.values().stream()
                .flatMap(Deque::stream)
                .map(Waiter::token)
                .toList();
    }

    /** The estimated heap of all ids and waiting requests. */
    public long heapBytes() {
        return heapBytes;
    }

    /** How many requests were refused for lack of memory since the load. */
    public long memoryRefusals() {
        return memoryRefusals;
    }

    /** The id that an {@link Evict} at this monotonic time would forget. */
    public Optional<Evictable> evictable(long nowMs) {
        return idle.next(nowMs);
    }

    public Stream<TxnState> states() {
        return entries.values().stream().map(entry -> entry.stored().state());
    }

    /** The transactions that are ongoing or not yet complete, with all their partitions. */
    public Stream<TxnDescription> open() {
        return entries.entrySet().stream()
                .filter(each -> each.getValue().stored().state().isOpen())
                .map(each -> describe(
                        each.getKey(),
                        each.getValue().stored(),
                        each.getValue().stored().partitions()));
    }

    /** When the oldest open transaction began, on the monotonic clock. */
    public OptionalLong oldestOpenMs() {
        return entries.values().stream()
                .filter(entry -> entry.stored().state().isOpen())
                .mapToLong(Entry::sinceMs)
                .min();
    }

    /** All stored state, including writes that are not yet committed: what a load would get from the log. */
    public SortedMap<String, StoredTxn> snapshot() {
        SortedMap<String, StoredTxn> values = new TreeMap<>();
        entries.forEach((id, entry) -> values.put(id, entry.stored()));
        return values;
    }

    private void submit(String id, long token, TxnRequest request) {
        int maxTimeoutMs = environment.settings().maxTimeoutMs();
        if (id.isEmpty() || id.length() > TxnSettings.MAX_ID_LENGTH) {
            refuse(
                    token,
                    ErrorCode.INVALID_REQUEST,
                    "a transactional id must have 1 to " + TxnSettings.MAX_ID_LENGTH + " characters");
        } else if (request instanceof Init init && (init.timeoutMs() <= 0 || init.timeoutMs() > maxTimeoutMs)) {
            refuse(
                    token,
                    ErrorCode.INVALID_TRANSACTION_TIMEOUT,
                    "the transaction timeout must be from 1 to " + maxTimeoutMs + " ms (transaction.max.timeout.ms)");
        } else if (unreadable.contains(id) && !(request instanceof Init init && init.current() == null)) {
            // A deposed coordinator must not give a final error: its successor may be able to read the record.
            replies.add(new Reply(token, serveUnreadable(id, request), true));
        } else if (request instanceof Describe || request instanceof Abort) {
            replies.add(new Reply(token, serveOperator(id, request), request instanceof Abort));
        } else {
            Waiter waiter = new Waiter(token, request, now.monotonicMs() + MAX_WAIT_MS);
            Deque<Waiter> queue = waiters.computeIfAbsent(id, _ -> new ArrayDeque<>(2));
            queue.add(waiter);
            heapBytes += waiter.heapBytes();
            serve(id, OptionalLong.empty());
            // At the memory limit an Init or an End must still be able to wait for a producer id.
            if (queue.size() > MAX_WAITERS
                    || (freeHeapBytes() < 0 && queue.size() > (request instanceof Add ? 0 : 1))) {
                memoryRefusals += queue.size() > MAX_WAITERS ? 0 : 1;
                giveUp(id, queue.removeLast());
                serve(id, OptionalLong.empty());
            }
        }
    }

    /**
     * No retry helps, so each error is final. A producer is fenced: librdkafka repeats InitProducerId after nearly any other code, and the
     * new producer that its application then makes is the remedy. A commit may have succeeded, so its error leaves the outcome open.
     */
    private TxnResponse serveUnreadable(String id, TxnRequest request) {
        if (request instanceof Abort abort) {
            if (!abort.validateOnly()) {
                write(id, null);
            }
            ProducerIdAndEpoch unknown = new ProducerIdAndEpoch(-1, (short) -1);
            return new Described(new TxnDescription(id, TxnState.EMPTY, unknown, 0, -1, Collections.emptySortedSet()));
        }
        String why = "the stored record of the transactional id cannot be decoded;"
                + " a new producer replaces it, and tidemark txn abort deletes it";
        if (request instanceof End end && end.commit()) {
            return new Failed(ErrorCode.UNKNOWN_SERVER_ERROR, why);
        }
        return new Failed(request instanceof Describe ? ErrorCode.POLICY_VIOLATION : ErrorCode.PRODUCER_FENCED, why);
    }

    private TxnResponse serveOperator(String id, TxnRequest request) {
        completeIfMarked(id);
        Entry entry = entries.get(id);
        if (entry == null) {
            return new Failed(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, "the coordinator knows no such transactional id");
        }
        StoredTxn txn = entry.stored();
        if (request instanceof Abort && txn.state() != TxnState.ONGOING && !txn.isFenced()) {
            return new Failed(ErrorCode.INVALID_TXN_STATE, "no transaction is ongoing; the state is " + txn.state());
        } else if (request instanceof Abort abort && !abort.validateOnly() && txn.state() == TxnState.ONGOING) {
            prepare(id, txn.aborted(Cause.FENCED), Result.FENCED);
            serve(id, OptionalLong.empty());
        }
        return new Described(describe(id, txn, txn.isPrepared() ? entry.unmarked() : txn.partitions()));
    }

    private static TxnDescription describe(String id, StoredTxn txn, SortedSet<TopicPartition> partitions) {
        return new TxnDescription(
                id,
                txn.state(),
                txn.isPrepared() ? txn.markerProducer() : txn.producer(),
                txn.timeoutMs(),
                txn.state().isOpen() ? txn.sinceMs() : -1,
                partitions);
    }

    /** Runs the id's requests in order, until one must wait. Only the first may use the producer id. */
    private void serve(String id, OptionalLong newProducerId) {
        Deque<Waiter> queue = waiters.get(id);
        if (queue == null) {
            return;
        }
        OptionalLong spare = newProducerId;
        while (!queue.isEmpty() && attempt(id, queue.getFirst(), spare)) {
            heapBytes -= queue.removeFirst().heapBytes();
            spare = OptionalLong.empty();
        }
        if (queue.isEmpty()) {
            waiters.remove(id);
            timers.cancel(new Timer(id, true));
        } else {
            timers.set(new Timer(id, true), queue.getFirst().deadlineMs());
            if (!isPrepared(id) && allocating.add(id)) {
                actions.add(new AllocateProducerId());
            }
        }
    }

    /** Returns whether the request has had its reply. */
    private boolean attempt(String id, Waiter waiter, OptionalLong newProducerId) {
        completeIfMarked(id);
        TxnRequest request = waiter.request();
        Entry entry = entries.get(id);
        Step step = new Transitions(
                        environment,
                        now.wallMs(),
                        freeHeapBytes() + waiter.heapBytes(),
                        entry == null && idle.isOfLongSeries(id),
                        entry != null && entry.isInherited(),
                        newProducerId)
                .apply(request, entry == null ? null : entry.stored());
        memoryRefusals += step.lacksMemory() ? 1 : 0;
        StoredTxn next = step.next();
        if (next != null && next.isPrepared()) {
            prepare(id, next, request instanceof End end ? resultOf(end) : Result.FENCED);
        } else if (next != null) {
            write(id, next);
        }
        TxnResponse response = step.response();
        if (response == null) {
            return next != null && attempt(id, waiter, newProducerId);
        }
        // A partition refuses the number that a deposed coordinator verifies, so this frequent case needs no write.
        boolean isVerified = request instanceof Verify && !(response instanceof Failed);
        replies.add(new Reply(waiter.token(), response, next == null && !isVerified));
        return true;
    }

    private static Result resultOf(End request) {
        return request.commit() ? Result.COMMITTED : Result.ABORTED;
    }

    /**
     * Refuses a request that was taken from its queue. An End may repeat one that committed, so its error leaves the
     * outcome open.
     */
    private void giveUp(String id, Waiter waiter) {
        heapBytes -= waiter.heapBytes();
        if (isPrepared(id)) {
            refuse(
                    waiter.token(),
                    waiter.request() instanceof End
                            ? ErrorCode.COORDINATOR_NOT_AVAILABLE
                            : ErrorCode.CONCURRENT_TRANSACTIONS,
                    "the markers of the previous transaction are still being written");
        } else {
            refuse(waiter.token(), ErrorCode.COORDINATOR_NOT_AVAILABLE, "the coordinator has no new producer id yet");
        }
    }

    private void refuse(long token, ErrorCode error, String message) {
        replies.add(new Reply(token, new Failed(error, message), false));
    }

    private void onProducerId(String id, OptionalLong producerId) {
        allocating.remove(id);
        Deque<Waiter> queue = waiters.get(id);
        if (producerId.isEmpty() && queue != null && !isPrepared(id)) {
            giveUp(id, queue.removeFirst());
        }
        serve(id, producerId);
    }

    private void prepare(String id, StoredTxn next, Result result) {
        write(id, next);
        actions.add(new CountEnd(result));
        continuePrepared(id);
    }

    /** One attempt is in flight at a time, and the id has no timer meanwhile. */
    private void continuePrepared(String id) {
        Entry entry = Objects.requireNonNull(entries.get(id));
        StoredTxn txn = entry.stored();
        if (entry.unmarked().isEmpty()) {
            completeIfMarked(id);
        } else {
            TxnMarker marker = new TxnMarker(
                    txn.markerProducer(),
                    txn.state() == TxnState.PREPARE_COMMIT,
                    environment.coordinatorEpoch(),
                    txn.number());
            actions.add(new WriteMarker(marker, entry.unmarked(), entry.retryMs() > 0));
        }
    }

    private void onMarkerWritten(String id, SortedSet<TopicPartition> done) {
        Entry entry = Objects.requireNonNull(entries.get(id));
        SortedSet<TopicPartition> rest = new TreeSet<>(entry.unmarked());
        rest.removeAll(done);
        long retryMs = Math.min(MAX_RETRY_MS, Math.max(FIRST_RETRY_MS, 2 * entry.retryMs()));
        entries.put(
                id,
                new Entry(
                        entry.stored(),
                        entry.sinceMs(),
                        Collections.unmodifiableSortedSet(rest),
                        retryMs,
                        null,
                        entry.isInherited()));
        timers.set(new Timer(id, false), now.monotonicMs() + (rest.isEmpty() ? COMPLETE_DELAY_MS : retryMs));
        serve(id, OptionalLong.empty());
    }

    private void completeIfMarked(String id) {
        Entry entry = entries.get(id);
        if (entry != null && entry.stored().isPrepared() && entry.unmarked().isEmpty()) {
            write(id, entry.stored().completed(now.wallMs()));
        }
    }

    /**
     * Handles one timer, and returns its id. If more timers are due, the decision's next deadline has already passed.
     */
    private String tick() {
        Timer timer = timers.pollDue(now.monotonicMs());
        if (timer == null) {
            return "";
        }
        String id = timer.id();
        if (timer.isForWaiter()) {
            giveUp(id, Objects.requireNonNull(waiters.get(id)).removeFirst());
        } else {
            StoredTxn txn = Objects.requireNonNull(entries.get(id)).stored();
            switch (txn.state()) {
                case ONGOING -> prepare(id, txn.aborted(Cause.INTERRUPTED), Result.TIMED_OUT);
                case PREPARE_COMMIT, PREPARE_ABORT -> continuePrepared(id);
                case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> write(id, null);
            }
        }
        serve(id, OptionalLong.empty());
        return id;
    }

    private String evict() {
        Optional<String> found = idle.next(now.monotonicMs()).map(Evictable::name);
        found.ifPresent(id -> {
            write(id, null);
            serve(id, OptionalLong.empty());
        });
        return found.orElse("");
    }

    /** A record holds the id's whole state, so only the last one of a decision is written. */
    private void write(String id, @Nullable StoredTxn next) {
        Entry old = entries.get(id);
        StoredTxn value = next;
        long sinceMs = now.monotonicMs();
        boolean isInherited = false;
        if (old != null && next != null) {
            isInherited = old.isInherited()
                    && old.stored().producer().id() == next.producer().id();
            // An End or an Init cannot be refused for memory, so at the limit the history stops growing.
            if (freeHeapBytes() < 0
                    && next.history().size()
                            > Math.max(1, old.stored().history().size())) {
                value = next.withoutOldestOutcome();
            }
            sinceMs = old.stored().state().isOpen() && next.state().isOpen() ? old.sinceMs() : sinceMs;
        }
        record = new TxnRecord(id, value);
        heapBytes -= unreadable.remove(id) ? heapBytesOfUnreadable(id) : 0;
        apply(id, value, sinceMs, sinceMs, isInherited);
    }

    /** The only place where stored state changes, both at run time and during a load. */
    private void apply(String id, @Nullable StoredTxn value, long sinceMs, long idleSinceMs, boolean isInherited) {
        IdleIds.Id idleId = value == null || value.state().isOpen()
                ? null
                : new IdleIds.Id(id, idleSinceMs, value.history().isEmpty());
        Entry old = value == null
                ? entries.remove(id)
                : entries.put(id, new Entry(value, sinceMs, value.partitions(), 0, idleId, isInherited));
        if (old != null && old.idle() != null) {
            idle.remove(old.idle());
        }
        if (idleId != null) {
            idle.add(idleId);
        }
        heapBytes += (value == null ? 0 : value.heapBytes(id))
                - (old == null ? 0 : old.stored().heapBytes(id));
        Timer timer = new Timer(id, false);
        if (value == null || value.isPrepared()) {
            timers.cancel(timer);
        } else {
            timers.set(
                    timer,
                    sinceMs
                            + (value.state() == TxnState.ONGOING
                                    ? value.timeoutMs()
                                    : environment.settings().idExpirationMs()));
        }
    }

    private boolean isPrepared(String id) {
        Entry entry = entries.get(id);
        return entry != null && entry.stored().isPrepared();
    }

    private long freeHeapBytes() {
        return environment.settings().maxHeapBytes() - heapBytes - heapBytesElsewhere;
    }
}
