package io.tidemark.replication.partition;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.TimeSearch;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.internal.LeadershipChecks;
import io.tidemark.replication.internal.ReadPermit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What consumers read of one replica: batches and offsets, all below the high watermark (I15). Thread-safe. Only a leader
 * looks up offsets; a follower serves batches to consumers in its rack while its {@link ReadPermit} holds.
 *
 * <p>Batches are read without the partition's lock, so a read is checked against the published view before and after
 * the bytes are copied. Every method that reads the disk may throw {@link KafkaStorageException}. A corrupt batch is not
 * a storage failure: a read of it gets CORRUPT_MESSAGE, and the rest of the log is still served (KAFKA-6834).
 *
 * <p>{@code clientLeaderEpoch} is the leader epoch that the client knows, or -1. With READ_COMMITTED the last stable
 * offset takes the place of the high watermark.
 */
public final class ConsumerReads {
    /** A byte limit that validates the entry without reading the log. The result adds no bytes to wait for. */
    public static final int SKIP_READ = Integer.MIN_VALUE;

    private final Log log;
    private final LogReads reads;
    private final TimeSearcher times;
    private final int localBrokerId;
    private final LocalReplicaState replica;
    private final ReadPermit permit;
    private final FollowerServing serving;
    private final MirrorReach reach;
    private final PositionRejections rejections;
    private final Function<Supplier<OffsetLookup>, OffsetLookup> locked;
    private final SafetyRules rules;
    private volatile Runnable onDamage = () -> {};

    /**
     * What the reads of one fetch have in common. It names no partition, so that an idle one costs no allocation for it.
     *
     * @param skipper used if the reader skips empty batches; all reads share its budget
     * @param lease holds the batches if it has room
     */
    public record Request(ReaderKind reader, Isolation isolation, EmptyBatchSkipper skipper, ReadLease lease) {
        /** For reads onto the heap, with READ_UNCOMMITTED. */
        public static Request of(ReaderKind reader) {
            return new Request(reader, Isolation.READ_UNCOMMITTED, new EmptyBatchSkipper(), ReadLease.NONE);
        }

        public Request withSkipper(EmptyBatchSkipper newSkipper) {
            return new Request(reader, isolation, newSkipper, lease);
        }
    }

    /** @param locked runs a lookup under the lock that guards {@code replica} */
    ConsumerReads(
            Log log,
            LogReads reads,
            int localBrokerId,
            LocalReplicaState replica,
            ReadPermit permit,
            SafetyRules rules,
            Function<Supplier<OffsetLookup>, OffsetLookup> locked) {
        this.log = log;
        this.reads = reads;
        this.times = new TimeSearcher(log, replica.tier());
        this.localBrokerId = localBrokerId;
        this.replica = replica;
        this.permit = permit;
        this.serving = new FollowerServing(rules);
        this.reach = new MirrorReach(log, replica.tier(), rules);
        this.rejections = new PositionRejections(log.partition(), rules);
        this.locked = locked;
        this.rules = rules;
    }

    /** @param listener runs with no lock held when a client waits for this leader to hand over its damaged log. Not part of the API */
    public void listenToDamage(Runnable listener) {
        onDamage = listener;
    }

    /** Makes this replica confirm that it leads before it rejects a client's position. Not part of the API. */
    public void confirmLeadershipBy(LeadershipChecks checks) {
        rejections.confirmBy(checks);
    }

    /**
     * As {@link #read}, for a client. Clients give up on CORRUPT_MESSAGE. So a leader whose own copy is damaged gives an empty result while
     * another replica can take over: the fetch waits, and the end of the leadership sends it there.
     *
     * <p>A position beyond the log end or in another history gets OFFSET_NOT_AVAILABLE or LEADER_NOT_AVAILABLE while
     * {@link #awaitsConfirmation}.
     */
    public ConsumerRead readForClient(
            Request request, ConsumerFetch.Entry entry, int maxBytes, ReadRequest.Minimum minimum) {
        LocalReplicaState.Published before = replica.published();
        ConsumerRead read = read(before, request, entry, maxBytes, minimum);
        if (read instanceof ConsumerRead.Refused refused
                && refused.error() == ErrorCode.CORRUPT_MESSAGE
                && entry.fetchOffset() >= log.startOffset()) {
            LocalReplicaState.Published now = replica.published();
            if (!now.view().leadsIn(refused.leaderEpoch())) {
                return refusedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER, now.view());
            }
            return handsOver(now.state()) ? reads.waiting(now.view()) : read;
        }
        return rejections.screen(before, entry, read, replica.tier());
    }

    /** Whether this leader would reject the entry's position, but does not know yet that it still leads. Not part of the API. */
    public boolean awaitsConfirmation(ConsumerFetch.Entry entry) {
        return rejections.isHeld(replica.published(), entry);
    }

    /** Whether the controller will replace this leader, which it is then asked to do. It removes no last copy. */
    private boolean handsOver(@Nullable PartitionState state) {
        boolean handsOver = state != null
                && (state.isr().size() > 1 || !state.eligible().isEmpty())
                && log.damage().isPresent()
                && rules.keeps(SafetyRule.DAMAGED_LEADER_HOLDS_READERS);
        if (handsOver) {
            onDamage.run();
        }
        return handsOver;
    }

    /**
     * Reads whole batches. An offset between the high watermark and the log end gets an empty result, not an error
     * (I16); its fetch position is then above that of the high watermark.
     *
     * @param maxBytes applies instead of the entry's limit; or {@link #SKIP_READ}
     */
    public ConsumerRead read(Request request, ConsumerFetch.Entry entry, int maxBytes, ReadRequest.Minimum minimum) {
        return read(replica.published(), request, entry, maxBytes, minimum);
    }

    private ConsumerRead read(
            LocalReplicaState.Published now,
            Request request,
            ConsumerFetch.Entry entry,
            int maxBytes,
            ReadRequest.Minimum minimum) {
        PartitionView view = now.view();
        ErrorCode error = Fencing.consumer(view, now.idleError(), entry.currentLeaderEpoch(), serves(view, entry));
        if (error != ErrorCode.NONE) {
            return refusedRead(error, view);
        }
        if (reach.awaits(now, entry)) {
            return reach.nothingYet(view);
        }
        ConsumerRead read;
        try {
            read = view.servesConsumers()
                    ? reads.forConsumer(request, entry, maxBytes, minimum, view)
                    : readAsFollower(request, entry, maxBytes, minimum, view);
        } catch (LogClosedException e) {
            return refusedRead(replica.published().idleError(), view());
        }
        return isStillValid(view) ? read : refusedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER, view());
    }

    /**
     * Whether the replica with this view serves the entry's consumer: as the leader, or as a follower in its rack. A follower does not know
     * the tier's epochs, so it would miss a truncation that it has evicted.
     */
    public boolean serves(PartitionView view, ConsumerFetch.Entry entry) {
        return view.servesConsumers()
                || (permit.serves(view, entry.rack()) && !replica.tier().mayHaveLost(entry.lastFetchedEpoch()));
    }

    private ConsumerRead readAsFollower(
            Request request, ConsumerFetch.Entry entry, int maxBytes, ReadRequest.Minimum minimum, PartitionView view) {
        permit.onRead();
        if (serving.rejects(entry.fetchOffset(), view)) {
            return refusedRead(ErrorCode.OFFSET_OUT_OF_RANGE, view);
        }
        ConsumerRead read = reads.forConsumer(request, entry, maxBytes, minimum, serving.bounds(view, log.end()));
        return serving.mayGive(read) ? read : refusedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER, view);
    }

    /** Looks up the partition's start offset, or its end as consumers see it. Does not read the disk. */
    public OffsetLookup lookup(OffsetLookup.Which which, int clientLeaderEpoch) {
        return fenced(clientLeaderEpoch, () -> replica.lookup(which));
    }

    /**
     * Kafka's OffsetForLeaderEpoch: the largest epoch at or below {@code epoch}, as {@link OffsetLookup.Found#offsetEpoch}, and where it
     * ends. The current epoch ends at the log end offset, and one that is older than the log where the oldest known epoch starts.
     * Offset and epoch are -1 for a negative or future epoch. Does not read the disk.
     */
    public OffsetLookup endOfEpoch(int epoch, int clientLeaderEpoch) {
        return fenced(clientLeaderEpoch, () -> replica.endOfEpoch(epoch));
    }

    /**
     * {@link #endOfEpoch} for a consumer that validates its position: a mirror's last epoch lasts until its source has ended it. If a
     * successor could name another end, the result is a retriable error until this leader has confirmed that it leads.
     */
    public OffsetLookup reachOfEpoch(int epoch, int clientLeaderEpoch) {
        OffsetLookup end =
                fenced(clientLeaderEpoch, () -> reach.extend(replica.published(), epoch, replica.endOfEpoch(epoch)));
        LocalReplicaState.Published now = replica.published();
        return end instanceof OffsetLookup.Found found && !now.view().leadsIn(found.leaderEpoch())
                ? refusedLookup(ErrorCode.NOT_LEADER_OR_FOLLOWER, now.view())
                : rejections.screen(now, epoch, end);
    }

    /** Whether this replica leads a mirror that has yet to copy the entry's position; a read then finds nothing. Not part of the API. */
    public boolean awaitsCopy(ConsumerFetch.Entry entry) {
        return reach.awaits(replica.published(), entry);
    }

    /** For the link of a mirror that is led in that epoch: where its source has ended {@code epoch}. Not part of the API. */
    public void onSourceEpochEnd(int leaderEpoch, int epoch, long offset) {
        reach.onSourceEpochEnd(leaderEpoch, epoch, offset);
    }

    /**
     * Finds the first committed record whose timestamp is at least {@code timestampMs}; the high watermark if there is
     * none. Scans the log on disk while {@code isWanted} is true, so do not call it on an event loop. OFFSET_NOT_AVAILABLE
     * while the search waits for the tier: the caller repeats it.
     */
    public OffsetLookup lookupTime(
            long timestampMs, int clientLeaderEpoch, Isolation isolation, BooleanSupplier isWanted) {
        return search(
                clientLeaderEpoch, isolation, bound -> times.search(new TimeSearch(timestampMs, bound, isWanted)));
    }

    /** As {@link #lookupTime}, for the first of the committed records that have the largest timestamp. */
    public OffsetLookup lookupLargestTimestamp(int clientLeaderEpoch, Isolation isolation, BooleanSupplier isWanted) {
        return search(clientLeaderEpoch, isolation, bound -> times.largestTimestamp(bound, isWanted));
    }

    private OffsetLookup search(int clientLeaderEpoch, Isolation isolation, LongFunction<TimeSearch.Result> below) {
        PartitionView before = view();
        OffsetLookup end = lookup(OffsetLookup.Which.endFor(isolation), clientLeaderEpoch);
        if (!(end instanceof OffsetLookup.Found latest)) {
            return end;
        }
        OffsetLookup found;
        try {
            found = reads.forTime(below, latest);
        } catch (LogClosedException e) {
            return refusedLookup(replica.published().idleError(), view());
        }
        if (found instanceof OffsetLookup.Refused refused
                && refused.error() == ErrorCode.CORRUPT_MESSAGE
                && handsOver(replica.published().state())) {
            return refusedLookup(ErrorCode.LEADER_NOT_AVAILABLE, before);
        }
        return isStillValid(before) ? found : refusedLookup(ErrorCode.NOT_LEADER_OR_FOLLOWER, view());
    }

    private OffsetLookup fenced(int clientLeaderEpoch, Supplier<OffsetLookup> lookup) {
        LocalReplicaState.Published before = replica.published();
        ErrorCode early = Fencing.consumer(before.view(), before.idleError(), clientLeaderEpoch);
        // A follower holds the lock while it writes.
        if (early != ErrorCode.NONE && before.view().role() == PartitionView.Role.FOLLOWER) {
            return refusedLookup(early, before.view());
        }
        return locked.apply(() -> {
            LocalReplicaState.Published now = replica.published();
            ErrorCode error = Fencing.consumer(now.view(), now.idleError(), clientLeaderEpoch);
            return error == ErrorCode.NONE ? lookup.get() : refusedLookup(error, now.view());
        });
    }

    private boolean isStillValid(PartitionView before) {
        PartitionView now = view();
        return now.role() == before.role()
                && now.leaderEpoch() == before.leaderEpoch()
                && log.truncations() == before.truncations();
    }

    private PartitionView view() {
        return replica.published().view();
    }

    private ConsumerRead refusedRead(ErrorCode error, PartitionView view) {
        return new ConsumerRead.Refused(
                error,
                Fencing.message(error, log.partition()),
                Fencing.otherLeader(view, localBrokerId),
                view.leaderEpoch(),
                replica.tier().logStartOffset());
    }

    private OffsetLookup refusedLookup(ErrorCode error, PartitionView view) {
        return new OffsetLookup.Refused(error, Fencing.otherLeader(view, localBrokerId), view.leaderEpoch());
    }
}
