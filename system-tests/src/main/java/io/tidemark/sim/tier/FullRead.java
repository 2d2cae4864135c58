package io.tidemark.sim.tier;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.check.BatchMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a partition at its leader from the log start to the high watermark, and starts again if retention overtakes it. */
final class FullRead {
    private static final int MAX_BYTES = 1 << 16;

    private final Probe probe;
    private final TopicPartition partition;
    private final Optional<ReadChecks> checks;
    private final List<BatchMark> batches = new ArrayList<>();
    private long position = -1;
    private boolean isDone;

    /** @param checks empty for a cluster whose log they do not know */
    FullRead(Probe probe, TopicPartition partition, Optional<ReadChecks> checks) {
        this.probe = probe;
        this.partition = partition;
        this.checks = checks;
        begin();
    }

    boolean isDone() {
        return isDone;
    }

    /** What was read so far. */
    List<BatchMark> batches() {
        return batches;
    }

    private void begin() {
        batches.clear();
        probe.lookUp(Probe.earliest(partition), found -> {
            if (found == null) {
                probe.after(Probe.BACKOFF, this::begin);
            } else {
                checks.ifPresent(each -> each.checkEarliest(found.offset()));
                position = found.offset();
                fetch();
            }
        });
    }

    private void fetch() {
        Probe.Fetch fetch = new Probe.Fetch(partition, position, MAX_BYTES, Isolation.READ_UNCOMMITTED, "");
        probe.fetch(probe.leader(partition), fetch, fetched -> {
            if (fetched != null) {
                checks.ifPresent(each -> each.checkFetch(fetch, fetched));
            }
            if (fetched != null && fetched.error() == ErrorCode.NONE) {
                onFetched(fetched);
            } else {
                probe.after(
                        Probe.BACKOFF,
                        fetched != null && fetched.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                                ? this::begin
                                : this::fetch);
            }
        });
    }

    private void onFetched(Probe.Fetched fetched) {
        if (!fetched.batches().isEmpty()) {
            batches.addAll(fetched.batches());
            position = fetched.nextOffset();
        }
        isDone = position >= fetched.end();
        if (!isDone) {
            fetch();
        }
    }

    @Override
    public String toString() {
        return "a reader of " + partition + " is at " + position;
    }
}
