package io.tidemark.server.restore;

import io.tidemark.core.checkpoint.ClusterMarkFiles;
import io.tidemark.model.ClusterMark;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicState;
import java.util.List;
import java.util.TreeSet;

/**
 * Keeps a ceiling on this broker's disks above every leader epoch in which it takes a role, so that a restore of ZooKeeper can continue
 * above them (I23). Each write of the mark renews the ceiling, so a push waits for the disk only if an epoch jumps.
 *
 * <p>{@link #cover} is confined to the loop of pushes; the rest is thread-safe.
 */
public final class EpochCeiling {
    /**
     * More elections than a partition has between two marks. It is small because a restore puts epochs that many seconds ahead of the
     * clock's floor, which covers nothing until it has caught up.
     */
    static final int HEADROOM = 16;

    private final int brokerId;
    private final ClusterMarkFiles files;
    private final SafetyRules rules;
    private final ClusterMark atStart;
    private final int ofEarlierProcesses;
    private volatile int highestLed = -1;

    /** Reads the files. */
    public EpochCeiling(int brokerId, ClusterMarkFiles files, SafetyRules rules) {
        this.brokerId = brokerId;
        this.files = files;
        this.rules = rules;
        this.atStart = files.read();
        this.ofEarlierProcesses = files.ceiling();
    }

    /** The stored mark, with the ceiling as an epoch that it has seen: so older controllers too fence above it. */
    public ClusterMark markAtStart() {
        return atStart.merge(new ClusterMark(0, 0, ofEarlierProcesses, 0, new TreeSet<>()));
    }

    /** This broker has had no role in a higher leader epoch. Without this process's headroom, which each election would add again. */
    public int reported() {
        return Math.max(ofEarlierProcesses, highestLed);
    }

    /**
     * To be called before the replicas get the update. Other brokers' partitions raise the next ceiling too, in case their disks are lost.
     *
     * @throws io.tidemark.core.runtime.KafkaStorageException if its roles must not be taken
     */
    public void cover(ClusterUpdate update) {
        if (!rules.keeps(SafetyRule.ROLE_BELOW_CEILING)) {
            return;
        }
        int highest = highestLed;
        int needed = -1;
        for (TopicState topic : update.topics()) {
            for (PartitionState state : topic.partitions().values()) {
                int epoch = state.hasLeader() ? state.leaderEpoch() : -1;
                highest = Math.max(highest, epoch);
                needed = state.isReplica(brokerId) ? Math.max(needed, epoch) : needed;
            }
        }
        highestLed = highest;
        if (needed > files.ceiling()) {
            files.requireCeiling(wanted());
        }
    }

    /** Writes the mark and renews the ceiling. Waits for the disks; a failure only shows in {@link #findings}. */
    public void store(ClusterMark mark) {
        files.write(mark, wanted());
    }

    private int wanted() {
        int highest = highestLed;
        return highest < 0 ? -1 : (int) Math.min(Integer.MAX_VALUE, (long) highest + HEADROOM);
    }

    /** For health. */
    public List<Finding> findings() {
        return files.failures().stream()
                .map(failure -> new Finding(
                        Finding.Kind.MARK_UNWRITABLE,
                        "",
                        failure + "; repair that directory. If no log directory takes the file, the broker may miss a"
                                + " restore of ZooKeeper, and halts when it gets a leader epoch above "
                                + files.ceiling()))
                .toList();
    }
}
