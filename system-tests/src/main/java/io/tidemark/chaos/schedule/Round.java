package io.tidemark.chaos.schedule;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * Faults that overlap. Their targets are resolved together, when the round begins; all are healed before the next round.
 *
 * @param atMs the earliest beginning, from the start of the workload; a round that is late is still played in full
 * @param fromHealth whether it waits until every replica is in sync, and not only until every broker is up
 * @param seed decides the partition, the hosts and the sizes of the faults
 * @param faults none in a quiet round
 * @param waits none in a mix
 */
public record Round(long atMs, boolean fromHealth, long seed, List<Fault> faults, List<Wait> waits) {
    /** Before the first round: time for records that can be lost. */
    static final long WARM_UP_MS = 5_000;

    /** The round's time stands still at {@code atMs} from its beginning until the condition holds. */
    public record Wait(long atMs, Condition condition) {
        /** Refuses a condition that a file misspells. */
        public Wait {
            Objects.requireNonNull(condition, "unknown condition");
        }
    }

    /** Copies the lists; a file may leave out the waits. */
    public Round {
        faults = List.copyOf(faults);
        waits = List.copyOf(Objects.requireNonNullElse(waits, List.of()));
    }

    /** The times at which a fault strikes or is healed or a wait begins, ascending, from the beginning of the round. */
    public long[] momentsMs() {
        return LongStream.concat(
                        faults.stream().flatMapToLong(fault -> LongStream.of(fault.fromMs(), fault.untilMs())),
                        waits.stream().mapToLong(Wait::atMs))
                .distinct()
                .sorted()
                .toArray();
    }

    /** When its last fault is healed if nothing is late, from the start of the workload. */
    public long endMs() {
        return atMs + faults.stream().mapToLong(Fault::untilMs).max().orElse(0);
    }
}
