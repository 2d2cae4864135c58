package io.tidemark.mapping.internal;

import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import io.tidemark.wire.v1.CommitHistory;
import java.util.Optional;
import java.util.TreeMap;

/** Maps a {@link LogHistory} to its message and back. */
public final class LogHistoryMapper {
    private LogHistoryMapper() {}

    public static CommitHistory toWire(LogHistory history) {
        CommitHistory.Builder wire = CommitHistory.newBuilder()
                .setHighWatermark(history.highWatermark())
                .setCommittedEpoch(history.committedEpoch())
                .putAllEpochEnds(history.epochEnds())
                .setDamaged(history.isDamaged());
        if (history.restartEpoch() >= 0) {
            wire.setRestartEpoch(history.restartEpoch());
        }
        history.commit()
                .ifPresent(commit -> wire.setInherited(CommitHistory.Inherited.newBuilder()
                        .setLeaderEpoch(commit.leaderEpoch())
                        .setLastEpoch(commit.lastEpoch())
                        .setEndOffset(commit.endOffset())));
        return wire.build();
    }

    public static LogHistory fromWire(CommitHistory wire) {
        CommitHistory.Inherited commit = wire.getInherited();
        return new LogHistory(
                wire.getHighWatermark(),
                wire.getCommittedEpoch(),
                new TreeMap<>(wire.getEpochEndsMap()),
                wire.hasInherited()
                        ? Optional.of(new InheritedCommit(
                                commit.getLeaderEpoch(), commit.getLastEpoch(), commit.getEndOffset()))
                        : Optional.empty(),
                wire.hasRestartEpoch() ? wire.getRestartEpoch() : -1,
                wire.getDamaged());
    }
}
