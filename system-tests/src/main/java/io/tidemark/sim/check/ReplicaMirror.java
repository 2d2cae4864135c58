package io.tidemark.sim.check;

import io.tidemark.core.log.LogEnd;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.partition.PartitionView.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one machine has of one partition, as of the last event: its batches, and what its process makes of them. It outlives the
 * process, since the disk does, and is read anew from the log when another process starts on the disk, or the log was cut.
 * Otherwise only what was appended is read.
 */
public final class ReplicaMirror {
    /** The high watermark and the epoch of whoever is not told to hold the replica. */
    static final long NONE = -1;

    private final TopicPartition partition;
    private final int brokerId;
    private final Cleanup cleanup;
    private final List<BatchMark> batches = new ArrayList<>();

    /** Only looked up, never walked. */
    private final Map<String, Long> latestByKey = new HashMap<>();

    private @Nullable ReplicaSource source;
    private @Nullable PartitionView view;
    private @Nullable PartitionView viewBefore;
    private @Nullable LogEnd logEnd;
    private @Nullable PartitionState state;
    private @Nullable PartitionState stateBefore;
    private boolean running;
    private long processNonce;
    private long truncations;
    private long forcedInEarlierLives;
    private int generation;

    /** Base offsets of the batches in which a bit has turned, each until the log is cut there. */
    private final SortedSet<Long> damagedBatches = new TreeSet<>();

    private boolean wasDamaged;

    /** Where a power loss has left it empty, with too early a last epoch; until its start moves or it has a committed record. */
    private long tornAt = NONE;

    private boolean wasTornBelowStart;
    private long restarts;
    private boolean hasJustRestarted;

    ReplicaMirror(TopicPartition partition, int brokerId, Cleanup cleanup) {
        this.partition = partition;
        this.brokerId = brokerId;
        this.cleanup = cleanup;
    }

    /**
     * Looks at what the process has now.
     *
     * @return whether the log or the view of it is another one than at the last look
     */
    // The same objects mean that nothing moved: that is what makes a look cheap.
    @SuppressWarnings("ReferenceEquality")
    boolean follow(ReplicaSource now, long nonce) {
        stateBefore = state;
        running = true;
        long restartsBefore = now == source ? restarts : 0;
        restarts = now.restarts();
        hasJustRestarted = restarts > restartsBefore;
        PartitionView newView = now.view();
        LogEnd newEnd = now.end();
        if (now == source && newView == view && newEnd == logEnd) {
            return false;
        }
        boolean sameLife = now == source;
        boolean isNews = !sameLife || view == null || !isSame(view, newView) || !newEnd.equals(logEnd);
        viewBefore = sameLife ? view : null;
        view = newView;
        logEnd = newEnd;
        damagedBatches.removeIf(offset -> offset >= newEnd.offset());
        state = now.state();
        processNonce = nonce;
        if (!sameLife || now.truncations() != truncations) {
            readAnew(now);
        } else {
            List<BatchMark> more = now.read(end());
            add(more == null ? List.of() : more);
        }
        followTear();
        return isNews;
    }

    private void followTear() {
        wasTornBelowStart = tornAt != NONE;
        if (wasTornBelowStart && (startOffset() != tornAt || highWatermark() > tornAt)) {
            tornAt = NONE;
        }
    }

    /** A look in the middle of an event. Empty unless it leads as at the last look, with a higher high watermark. */
    Optional<Commit> followCommit() {
        if (source == null || view == null || !leads()) {
            return Optional.empty();
        }
        PartitionView now = source.view();
        if (now == null || !now.leadsIn(view.leaderEpoch()) || now.highWatermark() <= view.highWatermark()) {
            return Optional.empty();
        }
        PartitionState confirmed = source.state();
        if (confirmed == null || confirmed.leaderEpoch() != now.leaderEpoch() || source.truncations() != truncations) {
            return Optional.empty();
        }
        List<BatchMark> more = now.highWatermark() > end() ? source.read(end()) : null;
        if (more != null) {
            logEnd = source.end();
            add(more);
        }
        return Optional.of(new Commit(this, confirmed, now.highWatermark(), true));
    }

    /** A follower finds the positions of its offsets only with its first append, which is no news. */
    private static boolean isSame(PartitionView before, @Nullable PartitionView now) {
        return now != null && withoutPositions(before).equals(withoutPositions(now));
    }

    private static PartitionView withoutPositions(PartitionView view) {
        return view.role() == Role.LEADER
                ? view
                : new PartitionView(
                        view.role(),
                        view.leaderEpoch(),
                        view.leader(),
                        view.highWatermark(),
                        -1,
                        view.gateOpen(),
                        view.truncations(),
                        view.lastStableOffset(),
                        -1);
    }

    /** Nobody runs on the machine; the disk has what it had. */
    void processEnded() {
        running = false;
        view = null;
        viewBefore = null;
        stateBefore = null;
    }

    /** The log is gone. */
    void logGone() {
        if (source == null && batches.isEmpty()) {
            return;
        }
        source = null;
        logEnd = null;
        state = null;
        batches.clear();
        latestByKey.clear();
        forcedInEarlierLives = 0;
        damagedBatches.clear();
        tornAt = NONE;
        generation++;
    }

    /** A bit has turned in the batch that begins there. */
    void damaged(long baseOffset) {
        damagedBatches.add(baseOffset);
        wasDamaged = true;
    }

    /** Whether that ever happened: such a replica may leave both sets, and cut what was committed. */
    boolean wasDamaged() {
        return wasDamaged;
    }

    /** It has started after a disaster, and ends where that committed batch does. */
    void recoveredUpTo(BatchMark committed) {
        if (startOffset() == logEnd() && !endsBeforeEpoch(0) && endsBeforeEpoch(committed.epoch())) {
            tornAt = logEnd();
        }
    }

    /** Whether it was still torn before its last change. Such a log restarts where its last epoch ends, and removes no committed record. */
    boolean wasTornBelowStart() {
        return wasTornBelowStart;
    }

    /** Whether its process has begun to empty it in the last event, because it had missed deletions. */
    boolean hasJustRestarted() {
        return hasJustRestarted;
    }

    /** The last record that it has of a key; null if it has none, or that may be in a damaged part. */
    @Nullable
    RecordMark lastOf(String key) {
        long offset = latestByKey.getOrDefault(key, NONE);
        BatchMark batch = offset < startOffset() || damagedFrom() < logEnd() ? null : at(offset);
        return batch == null ? null : batch.recordAt(offset);
    }

    long damagedFrom() {
        return damagedBatches.isEmpty() ? Long.MAX_VALUE : damagedBatches.first();
    }

    SortedSet<Long> damagedBatches() {
        return Collections.unmodifiableSortedSet(damagedBatches);
    }

    /** Whether the offset is in the part of the log that has to be cut and fetched again. */
    public boolean isBehindDamage(long offset) {
        return offset >= damagedFrom() && offset < logEnd();
    }

    /** Has the log read where a bit has turned, as its scrubber would some day; answers whether it is sound. */
    boolean scrub() {
        return damagedBatches.isEmpty() || (running && source != null && source.isSound());
    }

    /** Whether a process has it in that leader epoch, with log end and high watermark at that offset. */
    boolean restsAt(int leaderEpoch, long offset) {
        return view != null
                && view.leaderEpoch() == leaderEpoch
                && view.highWatermark() == offset
                && logEnd() == offset;
    }

    public TopicPartition partition() {
        return partition;
    }

    public int brokerId() {
        return brokerId;
    }

    /** Whether records of it may vanish because later ones have their key. */
    Cleanup cleanup() {
        return cleanup;
    }

    /** Whether a process has it now. */
    public boolean isRunning() {
        return running;
    }

    /** Of the process that had it last. */
    long processNonce() {
        return processNonce;
    }

    /** Another number than before means that what was held may be gone. */
    public int generation() {
        return generation;
    }

    /** First offset behind what the machine has. */
    public long end() {
        return batches.isEmpty() ? startOffset() : batches.getLast().lastOffset() + 1;
    }

    /** First offset behind the log, which may be greater than {@link #end()} when the last batches were cut or cleaned away. */
    public long logEnd() {
        return logEnd == null ? end() : logEnd.offset();
    }

    /** First offset of the local log. That a tier has what was evicted below it is for the checks of tiers to see. */
    public long startOffset() {
        return source == null ? 0 : source.startOffset();
    }

    /** First offset that consumers may not read; {@code -1} if no process holds the replica. */
    public long highWatermark() {
        return view == null ? NONE : view.highWatermark();
    }

    /** What the process shows; null if none holds the replica. */
    public @Nullable PartitionView view() {
        return view;
    }

    /** What the same process showed before it last changed; null if it showed nothing. */
    @Nullable
    PartitionView viewBefore() {
        return viewBefore;
    }

    /** The state that the process adopted last. */
    public @Nullable PartitionState state() {
        return state;
    }

    /** The state that it had adopted before this event. */
    @Nullable
    PartitionState stateBefore() {
        return stateBefore;
    }

    /** How often its process cut it below the high watermark. */
    long cutsBelowHighWatermark() {
        return source == null ? 0 : source.cutsBelowHighWatermark();
    }

    OptionalLong cleanedTo() {
        return source == null ? OptionalLong.empty() : source.cleanedTo();
    }

    /** Whether its process leads now. */
    public boolean leads() {
        return view != null && view.role() == Role.LEADER;
    }

    /** End of what is durable, as far as processes said so. */
    long forcedEnd() {
        long now = source == null ? 0 : source.forcedEnd();
        return Math.min(end(), Math.max(now, forcedInEarlierLives));
    }

    /** Its batches in offset order. */
    public List<BatchMark> batches() {
        return Collections.unmodifiableList(batches);
    }

    /** The batch that holds the offset, or did before it was cleaned; null if there is none. */
    public @Nullable BatchMark at(long offset) {
        int index = indexAt(offset);
        BatchMark found = index < batches.size() ? batches.get(index) : null;
        return found != null && found.baseOffset() <= offset ? found : null;
    }

    /** Index of the first batch that ends at or behind the offset. */
    int indexAt(long offset) {
        int low = 0;
        int high = batches.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (batches.get(middle).lastOffset() < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Whether nothing shows that it ever had a batch of that epoch, as after a power loss has torn the log below its recorded start. */
    boolean endsBeforeEpoch(int epoch) {
        return logEnd != null && logEnd.lastEpoch() < epoch;
    }

    /** Whether a record with that value is at the offset, or was and has been deleted or superseded since. */
    public boolean holds(long offset, String value) {
        if (offset < startOffset() || isUnreadable(offset)) {
            return true;
        }
        BatchMark batch = at(offset);
        RecordMark record = batch == null ? null : batch.recordAt(offset);
        if (record == null) {
            return cleanup == Cleanup.COMPACT && offset < end();
        }
        return value.equals(record.value());
    }

    /** Whether it has the batch; what is below the log's start, or superseded in a compacted log, counts as there. */
    public boolean holds(BatchMark batch) {
        if (batch.lastOffset() < startOffset() || isUnreadable(batch.lastOffset())) {
            return true;
        }
        BatchMark mine = at(batch.baseOffset());
        if (cleanup == Cleanup.DELETE) {
            return mine != null && mine.isSame(batch);
        }
        for (RecordMark record : batch.records()) {
            if (!holdsOrSupersedes(record, batch)) {
                return false;
            }
        }
        return true;
    }

    private boolean isUnreadable(long offset) {
        return isBehindDamage(offset) && at(offset) == null;
    }

    private boolean holdsOrSupersedes(RecordMark record, BatchMark committed) {
        BatchMark batch = at(record.offset());
        RecordMark mine = batch == null ? null : batch.recordAt(record.offset());
        if (batch != null && mine != null) {
            return mine.equals(record) && batch.epoch() == committed.epoch();
        }
        String key = record.key();
        if (key == null || record.offset() >= logEnd()) {
            return false;
        }
        // Aborted records and markers go without a successor. The checks of transactions know which ones may.
        if (committed.transaction() != null) {
            return true;
        }
        // What supersedes it may be what cannot be read.
        if (damagedFrom() < logEnd()) {
            return true;
        }
        long latest = latestByKey.getOrDefault(key, NONE);
        BatchMark successor = latest > record.offset() ? at(latest) : null;
        // One of an earlier epoch is of another history, in which the record never was.
        return successor != null && successor.epoch() >= committed.epoch();
    }

    private void readAnew(ReplicaSource now) {
        List<BatchMark> all = now.read(now.startOffset());
        if (all == null) {
            return;
        }
        long forced = source == null ? 0 : source.forcedEnd();
        forcedInEarlierLives = Math.max(forcedInEarlierLives, forced);
        source = now;
        truncations = now.truncations();
        generation++;
        batches.clear();
        latestByKey.clear();
        add(all);
        forcedInEarlierLives = Math.min(forcedInEarlierLives, end());
    }

    private void add(List<BatchMark> more) {
        batches.addAll(more);
        if (cleanup == Cleanup.COMPACT) {
            more.forEach(batch -> batch.records().forEach(this::isLatest));
        }
    }

    private void isLatest(RecordMark record) {
        String key = record.key();
        if (key != null) {
            latestByKey.put(key, record.offset());
        }
    }
}
