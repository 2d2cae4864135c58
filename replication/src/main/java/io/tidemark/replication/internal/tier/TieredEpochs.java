package io.tidemark.replication.internal.tier;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.Log;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The leader epochs of a whole log: those of its tier, followed by the local ones. */
public record TieredEpochs(List<EpochStart> tiered, Log log) implements LeaderEpochs {
    @Override
    public List<EpochStart> entries() {
        int last = tiered.isEmpty() ? -1 : tiered.getLast().epoch();
        return Stream.concat(tiered.stream(), log.epochs().entries().stream().filter(entry -> entry.epoch() > last))
                .toList();
    }

    @Override
    public Optional<EpochEnd> endOf(int epoch) {
        List<EpochStart> local = log.epochs().entries();
        if (epoch < 0
                || (local.isEmpty()
                        ? tiered.isEmpty()
                        : epoch >= local.getFirst().epoch())) {
            return log.epochs().endOf(epoch);
        }
        // A mirror's leader opens no epoch of its own, so it has none after a restart at the tier end.
        long endOffset = local.isEmpty() ? log.end().offset() : local.getFirst().startOffset();
        for (int i = tiered.size() - 1; i >= 0; i--) {
            EpochStart entry = tiered.get(i);
            if (entry.epoch() <= epoch) {
                return Optional.of(new EpochEnd(entry.epoch(), endOffset));
            }
            endOffset = Math.min(endOffset, entry.startOffset());
        }
        return Optional.of(new EpochEnd(epoch, endOffset));
    }

    @Override
    public int latest() {
        return log.epochs().latest();
    }
}
