package io.tidemark.sim.check;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What any replica shows below its high watermark at an offset is the same on all and for ever (I2, I5, I15). Whoever shows it first
 * commits it: so this runs before the invariants that ask who has what was committed.
 */
final class CommittedOnce implements Invariant {
    private final Map<TopicPartition, Map<Integer, Shown>> shown = new LinkedHashMap<>();

    private static final class Shown {
        private int generation = -1;
        private int batches;
    }

    @Override
    public String name() {
        return "CommittedOnce";
    }

    @Override
    public void afterEvent(Look look) {
        look.mirrors().lastCommits().forEach(commit -> onCommit(look, commit));
        for (ReplicaMirror mirror : look.changed()) {
            PartitionState confirmed = mirror.state();
            if (confirmed != null) {
                onCommit(look, new Commit(mirror, confirmed, mirror.highWatermark(), mirror.leads()));
            }
        }
    }

    private void onCommit(Look look, Commit commit) {
        TopicPartition partition = commit.replica().partition();
        if (look.binds(partition, commit.confirmed().leaderEpoch())) {
            check(commit, look.accountable(partition));
        } else if (commit.isLeader()) {
            commit.replica().batches().stream()
                    .filter(batch -> batch.lastOffset() < commit.highWatermark())
                    .forEach(look.accountable(partition).records()::committedInVain);
        }
    }

    private void check(Commit commit, Accountable committed) {
        ReplicaMirror mirror = commit.replica();
        Shown upTo = shown.computeIfAbsent(mirror.partition(), unseen -> new LinkedHashMap<>())
                .computeIfAbsent(mirror.brokerId(), unseen -> new Shown());
        if (upTo.generation != mirror.generation()) {
            upTo.generation = mirror.generation();
            upTo.batches = 0;
        }
        while (upTo.batches < mirror.batches().size()) {
            BatchMark batch = mirror.batches().get(upTo.batches);
            if (batch.lastOffset() >= commit.highWatermark()) {
                return;
            }
            // A replica that has yet to cut what was lost does not commit it again; only a leader can.
            boolean isLeftOver =
                    !commit.isLeader() && (committed.wasReplaced(batch) || committed.isOverruled(batch.epoch()));
            Optional<BatchMark> other = isLeftOver ? Optional.empty() : committed.committed(batch, commit.confirmed());
            if (other.isPresent()) {
                throw new Violation(
                        name(),
                        "I2: broker " + mirror.brokerId() + " shows " + batch.text() + " of epoch " + batch.epoch()
                                + " of " + mirror.partition() + " below its high watermark " + commit.highWatermark()
                                + ", where " + other.get().text() + " of epoch "
                                + other.get().epoch() + " was committed");
            }
            upTo.batches++;
        }
    }
}
