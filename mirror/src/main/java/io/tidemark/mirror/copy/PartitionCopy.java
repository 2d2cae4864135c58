package io.tidemark.mirror.copy;

import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.source.OffsetQueries.EpochQuery;
import io.tidemark.mirror.source.OffsetQueries.Found;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.mirror.source.SourceMetadata.Leader;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of one mirror asks the source next, and what it makes of the responses. Pure; not thread-safe.
 *
 * <pre>
 * LOCATE        the source's leader and epoch; is it still the same topic?
 * CHECK_EPOCH   does the source have our last epoch up to our end?
 * CHECK_START   does its log begin at or below our end?
 * FETCH         at first from our last batch, which must be the source's
 * FILL_GAP      the epochs of offsets that were compacted away
 * REPORT        only the controller can go on, in a new leader epoch
 * </pre>
 *
 * <p>Every error leads back to LOCATE. Nothing is deleted, and no mirror stopped, for what only one response has said.
 */
final class PartitionCopy {
    /** A log cannot evict them, and takes all that it copies. Twice what it lets its own producers open. */
    static final int MAX_OPEN_TRANSACTIONS = 10_000;

    /** Leaves room for the epochs of a cluster's life. */
    private static final int HIGHEST_SOURCE_EPOCH = 2_000_000_000;

    /**
     * The leader epoch stays further than this above the source's. A consumer ignores a leader whose epoch is below that of its position,
     * and the source may hold elections before the link hears of them.
     */
    static final int EPOCH_MARGIN = 16;

    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);

    /** Of what may be stale; they come from different brokers. */
    private static final int STALE_SIGHTINGS = 5;

    private final TopicPartition partition;
    private final int leaderEpoch;
    private final UUID topicId;
    private final MirrorSettings.Times times;
    private final SafetyRules rules;
    private final Lag lag = new Lag();
    private final FetchSize size = new FetchSize();
    private final SourceStart start;
    private Step step = Step.LOCATE;
    private Leader leader = new Leader(-1, -1);
    private boolean hasId;
    private long dueNs;
    private long pauseNs;
    private long fetchedNs;

    /** When the source last responded about the metadata or to a check. */
    private long checkedNs;

    /** Whether a pause has made the checks begin again. That happens once until a fetch, so that a slow lane gets through them. */
    private boolean hasRepeatedChecks;

    private String reason = "the source has not responded yet";
    private @Nullable Suspicion suspicion;
    private MirrorReport.@Nullable Request report;
    /** The check of the epoch has passed once. It takes two, since no batch may be left to compare. */
    private boolean hasEpochPassed;

    private long firstEpochEnd;
    private int checkedEpoch;
    private long checkedEpochEnd;
    private boolean isEpochEndConfirmed;
    private boolean rereadsLast;
    private Unconfirmed unconfirmed = Unconfirmed.NONE;
    private @Nullable Gap gap;
    private @Nullable Drought drought;

    enum Step {
        LOCATE,
        CHECK_EPOCH,
        CHECK_START,
        FETCH,
        FILL_GAP,
        REPORT
    }

    /**
     * The mirror's log.
     *
     * @param lastEpoch of its last batch, even if that is deleted; else -1
     * @param mayEndInGap whether it is empty, and that batch may have ended earlier
     */
    record Local(long startOffset, long endOffset, int lastEpoch, boolean mayEndInGap) {
        /** Whether the source must have a batch of the last epoch that ends where this log does. */
        boolean endsWithBatch() {
            return lastEpoch >= 0 && !mayEndInGap;
        }
    }

    private record Suspicion(Step step, String reason, long sinceNs, int sightings) {}

    /** Fetches get nothing, although the source has more. */
    private record Drought(String reason, long sinceNs) {}

    PartitionCopy(
            TopicPartition partition,
            int leaderEpoch,
            UUID topicId,
            long logStartOffset,
            MirrorSettings.Times times,
            SafetyRules rules,
            long nowNs) {
        this.rules = rules;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.topicId = topicId;
        this.times = times;
        this.start = new SourceStart(logStartOffset);
        this.dueNs = nowNs;
    }

    Step step() {
        return step;
    }

    /** When to locate it. */
    long dueNs() {
        return dueNs;
    }

    /** Whether it has failed more than once since it last made progress. */
    boolean keepsFailing() {
        return pauseNs > FIRST_PAUSE.toNanos();
    }

    Leader leader() {
        return leader;
    }

    /** All zeros if it is fetched by name. */
    UUID fetchId() {
        return hasId ? topicId : Absent.TOPIC_ID;
    }

    /** Empty while it makes progress. */
    String reason(long nowNs) {
        Drought lasting = drought;
        return lasting != null
                        && step == Step.FETCH
                        && nowNs - lasting.sinceNs() >= times.patience().toNanos()
                ? lasting.reason()
                : reason;
    }

    FetchSize size() {
        return size;
    }

    Lag lag() {
        return lag;
    }

    /** The source has deleted the records below it. */
    long sourceStart() {
        return start.confirmed();
    }

    /** The epoch that was last checked, and where two responses have ended it; else the largest offset. */
    EpochEnd sourceEpochEnd() {
        return new EpochEnd(checkedEpoch, isEpochEndConfirmed ? checkedEpochEnd : Long.MAX_VALUE);
    }

    Optional<MirrorReport.Request> report() {
        return Optional.ofNullable(report);
    }

    void onMetadata(SourceMetadata metadata, Local local, long nowNs) {
        SourceMetadata.Topic topic = metadata.topics().get(partition.topic());
        KafkaError error = topic == null ? KafkaError.UNKNOWN_SERVER_ERROR : topic.error();
        if (error == KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
            suspectUnlessStale("the topic was deleted at the source", nowNs);
        } else if (topic == null || error != KafkaError.NONE) {
            onError(error, nowNs);
        } else if (isKnown(topicId) && isKnown(topic.id()) && !topic.id().equals(topicId)) {
            suspectUnlessStale("the topic was created anew at the source", nowNs);
        } else if (!topic.partitions().containsKey(partition.partition())) {
            suspectUnlessStale("the source's topic no longer has this partition", nowNs);
        } else {
            hasId = isKnown(topicId) && isKnown(topic.id());
            metadata.leader(partition)
                    .ifPresentOrElse(
                            found -> onLeader(found, local, nowNs),
                            () -> retry("the partition has no leader at the source", nowNs));
        }
    }

    private void onLeader(Leader found, Local local, long nowNs) {
        int margin = rules.keeps(SafetyRule.EPOCH_KEEPS_ITS_MARGIN) ? EPOCH_MARGIN : 0;
        if (found.epoch() < local.lastEpoch()) {
            suspectUnlessStale(
                    "the source's leader epoch is below the " + local.lastEpoch()
                            + " of the last batch: the topic was created anew, or the source restored",
                    nowNs);
        } else if (found.epoch() > HIGHEST_SOURCE_EPOCH) {
            suspect("the source's leader epoch is above " + HIGHEST_SOURCE_EPOCH, nowNs);
        } else if (found.epoch() + margin >= leaderEpoch) {
            if (sight("the controller has to raise the leader epoch above the source's " + found.epoch(), nowNs) > 1
                    && rules.keeps(SafetyRule.SOURCE_EPOCH_IS_PASSED)) {
                ask(new MirrorReport.RaiseEpoch(found.epoch() + Math.max(1, 2 * margin)));
            }
        } else {
            leader = found;
            checkedNs = nowNs;
            pass(Step.CHECK_EPOCH);
        }
    }

    /** In the steps CHECK_EPOCH and FILL_GAP. */
    EpochQuery epochQuery(Local local) {
        int own = local.lastEpoch() < 0 ? leader.epoch() : local.lastEpoch();
        return new EpochQuery(leader.epoch(), gap == null ? own : gap.question());
    }

    /** @return placeholders to append; mostly none */
    ByteBuffer onEpochEnd(Found found, Local local, long nowNs) {
        checkedNs = nowNs;
        Gap open = gap;
        if (found.error() != KafkaError.NONE) {
            onError(found.error(), nowNs);
        } else if (open == null) {
            checkEpoch(found, local, nowNs);
        } else {
            open.onEpochEnd(found.epoch(), found.offset());
            if (open.isFilled()) {
                gap = null;
                step = Step.FETCH;
                return BatchScreen.joined(open.placeholders());
            }
        }
        return ByteBuffer.allocate(0);
    }

    private void checkEpoch(Found found, Local local, long nowNs) {
        boolean compares = rules.keeps(SafetyRule.SOURCE_HAS_LAST_EPOCH);
        boolean isKnown = found.offset() >= 0 && compares;
        boolean isShort = isKnown && found.offset() < local.endOffset();
        if (local.lastEpoch() < 0 && isShort) {
            // A deposed leader may be behind.
            suspectUnlessStale("the source's log ends below offset " + local.endOffset(), nowNs);
        } else if (isShort && local.endsWithBatch()) {
            suspect(
                    "the source was truncated: it has leader epoch " + local.lastEpoch() + " up to offset "
                            + found.offset() + " at most, and this mirror up to " + local.endOffset(),
                    nowNs);
        } else if (isKnown && found.epoch() < local.lastEpoch()) {
            suspect("the source was truncated: it has no batch of leader epoch " + local.lastEpoch(), nowNs);
        } else if (local.lastEpoch() >= 0 && !hasEpochPassed) {
            hasEpochPassed = true;
            firstEpochEnd = found.offset();
        } else {
            hasEpochPassed = false;
            boolean hasEnded = isKnown && local.lastEpoch() >= 0 && local.lastEpoch() < leader.epoch();
            checkedEpoch = local.lastEpoch();
            checkedEpochEnd = hasEnded ? found.offset() : Long.MAX_VALUE;
            isEpochEndConfirmed = hasEnded && found.offset() == firstEpochEnd;
            rereadsLast = compares;
            pass(Step.CHECK_START);
        }
    }

    void onLogStart(Found found, Local local, long nowNs) {
        checkedNs = nowNs;
        boolean isUnknown =
                found.error() == KafkaError.OFFSET_NOT_AVAILABLE || found.error() == KafkaError.LEADER_NOT_AVAILABLE;
        if (isUnknown
                && local.lastEpoch() >= 0
                && suspicion == null
                && rules.keeps(SafetyRule.COPY_NEEDS_NO_SOURCE_START)) {
            // A tiered source cannot tell its start without its store, but serves its tail. A fetch below the start is
            // out of range.
            rereadsLast &= local.endOffset() > Math.max(start.confirmed(), local.startOffset());
            fetchedNs = nowNs;
            step = Step.FETCH;
            return;
        }
        if (found.error() != KafkaError.NONE || found.offset() < 0) {
            onError(found.error() == KafkaError.NONE ? KafkaError.OFFSET_NOT_AVAILABLE : found.error(), nowNs);
            return;
        }
        start.onClaim(found.offset());
        long skipped = start.confirmed() - local.endOffset();
        if (skipped > 0) {
            long offset = start.confirmed() + (rules.keeps(SafetyRule.RESTART_AT_SOURCE_START) ? 0 : 1);
            // What a new mirror finds deleted is no loss. A log without a last epoch need not be new.
            ask(new MirrorReport.StartAt(offset, local.endOffset() == 0 ? 0 : skipped));
        } else if (found.offset() > local.endOffset()) {
            // By way of the metadata, since this was asked by name, and may be of a topic that was created anew.
            retry("the source's log starts at offset " + found.offset() + ", above this mirror's end", nowNs);
        } else if (!start.isClaimed()) {
            rereadsLast &= local.endOffset() > Math.max(found.offset(), local.startOffset());
            fetchedNs = nowNs;
            step = Step.FETCH;
        }
    }

    /**
     * Before each fetch and check. One by name does not show a topic that was created anew during a long pause; the id in the metadata does, or else
     * the checks may. Kafka has had ids in its metadata since 2.8, and in fetches since 3.1.
     */
    void checkAfterPause(boolean fetchesById, long nowNs) {
        if (hasId && (fetchesById || !rules.keeps(SafetyRule.PAUSE_RECHECKS_TOPIC_ID))) {
            return;
        }
        long longestNs = times.longestPause().plus(times.maxWait()).toNanos();
        boolean isChecking = step == Step.CHECK_EPOCH || step == Step.CHECK_START;
        hasRepeatedChecks &= step != Step.FETCH;
        if (step == Step.FETCH && nowNs - fetchedNs > longestNs) {
            step = hasId ? Step.LOCATE : Step.CHECK_EPOCH;
            dueNs = nowNs;
        } else if (isChecking && hasId && !hasRepeatedChecks && nowNs - checkedNs > longestNs) {
            hasRepeatedChecks = true;
            hasEpochPassed = false;
            step = Step.LOCATE;
            dueNs = nowNs;
        }
    }

    long fetchOffset(Local local) {
        return local.endOffset() - (rereadsLast ? 1 : 0);
    }

    /** Whether the next response is compared with the log's last batch. */
    boolean rereadsLast() {
        return rereadsLast;
    }

    /** An incremental response has left the partition out. */
    void onUnchanged(long askedNs, long nowNs) {
        lag.onUnchanged(askedNs);
        fetchedNs = nowNs;
    }

    /** A quota has emptied a response, and the source was asked for its end instead. */
    void onWithheld(Found end, long askedNs, long nowNs) {
        fetchedNs = nowNs;
        if (end.error() != KafkaError.NONE) {
            onError(end.error(), nowNs);
        } else if (end.offset() >= 0) {
            lag.onSourceEnd(end.offset(), askedNs);
            onProgress();
        }
    }

    /** Whether the source is known to have offsets that the log lacks. */
    boolean isBehind(Local local) {
        return lag.sourceEnd() > local.endOffset();
    }

    /** It is behind, and a response has had nothing for it, nor for any other mirror that is. */
    void onStarved(String why, int shareBytes, long nowNs) {
        size.onNothing(shareBytes);
        drought = new Drought(why, drought == null ? nowNs : drought.sinceNs());
    }

    /** It is not behind, or the source serves mirrors that are. */
    void onServed() {
        drought = null;
    }

    /**
     * @param last the log's last batch, if it is read again and no cleaner has rewritten it
     * @return the batches to append; may be empty
     */
    ByteBuffer onFetched(
            FetchMessages.PartitionResult result,
            Local local,
            @Nullable Fingerprint last,
            boolean mayHaveMissed,
            long askedNs,
            long nowNs) {
        if (result.errorCode() != KafkaError.NONE) {
            onFetchError(result.errorCode(), local, nowNs);
            return ByteBuffer.allocate(0);
        }
        fetchedNs = nowNs;
        if (result.highWatermark() >= 0) {
            lag.onSourceEnd(result.highWatermark(), askedNs);
        }
        BatchScreen.Screened screened = BatchScreen.screen(
                result.records(),
                new BatchScreen.Facts(
                        new BatchScreen.Ends(
                                local.endOffset(),
                                local.lastEpoch(),
                                local.lastEpoch() == checkedEpoch ? checkedEpochEnd : 0,
                                leader.epoch(),
                                result.highWatermark()),
                        local.startOffset() == local.endOffset() && !local.endsWithBatch(),
                        rereadsLast,
                        last,
                        unconfirmed,
                        mayHaveMissed,
                        suspicion != null));
        if (screened.obstacle() != null && !screened.batches().hasRemaining()) {
            suspect(screened.obstacle(), nowNs);
        } else {
            onScreened(screened, result, local);
        }
        return screened.batches();
    }

    private void onScreened(BatchScreen.Screened screened, FetchMessages.PartitionResult result, Local local) {
        boolean hasBatch = hasWholeBatch(result.records());
        // While other partitions fill the responses, this one's are empty.
        if (hasBatch) {
            unconfirmed = screened.unconfirmed();
            if (!reason.isEmpty() && suspicion == null && !unconfirmed.isEmpty()) {
                // On a thin link that takes minutes, and the earlier reason no longer holds.
                reason = "the source has sent records, and a second fetch has yet to confirm them";
            }
        }
        gap = screened.gap();
        boolean takes = screened.batches().hasRemaining() || gap != null;
        rereadsLast &= !takes && !(hasBatch && unconfirmed.isEmpty());
        if (takes && local.endOffset() >= checkedEpochEnd) {
            // A source that is a mirror itself goes on in an epoch before its leader's.
            checkedEpochEnd = Long.MAX_VALUE;
        } else if (!takes && (!result.hasRecords() || result.highWatermark() <= local.endOffset())) {
            onProgress();
        }
        if (gap != null) {
            step = Step.FILL_GAP;
        } else if (result.logStartOffset() > start.confirmed()) {
            start.onClaim(result.logStartOffset());
            step = Step.CHECK_START;
        }
    }

    /** The size of the batch that the next fetch has to get again, or 0. */
    int repeatedBytes() {
        return unconfirmed.firstBytes();
    }

    private static boolean hasWholeBatch(ByteBuffer records) {
        return records.remaining() >= RecordBatch.HEADER_BYTES
                && records.getInt(records.position() + RecordBatch.LENGTH_AT)
                        <= records.remaining() - RecordBatch.ENTRY_OVERHEAD_BYTES;
    }

    private void onFetchError(KafkaError error, Local local, long nowNs) {
        if (error == KafkaError.OFFSET_OUT_OF_RANGE) {
            suspectUnlessStale("the source has no offset " + local.endOffset(), nowNs);
        } else {
            onError(error, nowNs);
        }
    }

    /** The log has taken what was screened, and now has so many transactions without a marker. */
    void onAppended(int lastEpoch, int openTransactions) {
        onProgress();
        if (lastEpoch != checkedEpoch && lastEpoch != leader.epoch() && gap == null) {
            // To learn where that epoch ends.
            step = Step.CHECK_EPOCH;
        }
        if (openTransactions > MAX_OPEN_TRANSACTIONS) {
            reason = "the source has over " + MAX_OPEN_TRANSACTIONS + " open transactions in this partition";
            ask(new MirrorReport.Stop(reason));
        }
    }

    private void onProgress() {
        suspicion = null;
        pauseNs = 0;
        reason = "";
    }

    /** The log has refused what was screened. The next screening checks each batch, and so finds the one to blame. */
    void onRefused(String message, long nowNs) {
        step = Step.FETCH;
        suspect("the source's batches are invalid: " + message, nowNs);
    }

    private void onError(KafkaError error, long nowNs) {
        retry(
                error == KafkaError.TOPIC_AUTHORIZATION_FAILED
                        ? "the link's user may not read the topic at the source"
                        : "the source responds with " + error,
                nowNs);
    }

    /** Begins again after a pause. */
    void retry(String why, long nowNs) {
        step = Step.LOCATE;
        gap = null;
        hasEpochPassed = false;
        reason = why;
        pauseNs = Math.min(times.longestPause().toNanos(), Math.max(FIRST_PAUSE.toNanos(), 2 * pauseNs));
        dueNs = nowNs + pauseNs;
    }

    /** Stops when it is seen twice. */
    private void suspect(String why, long nowNs) {
        if (sight(why, nowNs) > 1 || !rules.keeps(SafetyRule.STOP_IS_CONFIRMED)) {
            ask(new MirrorReport.Stop(why));
        }
    }

    /** Stops when it has lasted: a broker that is behind its cluster says the same for a while. */
    private void suspectUnlessStale(String why, long nowNs) {
        if (sight(why, nowNs) >= STALE_SIGHTINGS
                && nowNs - Objects.requireNonNull(suspicion).sinceNs()
                        >= times.patience().toNanos()) {
            ask(new MirrorReport.Stop(why));
        }
    }

    /** Begins again, and returns how often this was seen in a row. */
    private int sight(String why, long nowNs) {
        Suspicion before = suspicion;
        Suspicion now = before != null && before.reason().equals(why)
                ? new Suspicion(step, why, before.sinceNs(), before.sightings() + 1)
                : new Suspicion(step, why, nowNs, 1);
        suspicion = now;
        retry(why, nowNs);
        return now.sightings();
    }

    private void pass(Step next) {
        if (suspicion != null && suspicion.step() == step) {
            suspicion = null;
        }
        step = next;
    }

    private void ask(MirrorReport.Request request) {
        report = request;
        step = Step.REPORT;
    }

    private static boolean isKnown(UUID id) {
        return !id.equals(Absent.TOPIC_ID);
    }
}
