package io.tidemark.sim.groups;

import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.plan.MemberPlan;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A member's process: it reads the partitions that it owns from the group's offsets on, and commits how far it got. */
abstract class Application {
    static final Duration TURN = Duration.ofMillis(SimSettings.GROUP_HEARTBEAT_MS);
    static final int REBALANCE_TIMEOUT_MS = 800;

    final MemberPlan plan;
    final GroupClient client;
    final SimGroup group;
    private final SortedMap<TopicPartition, Long> positions = new TreeMap<>();
    private final SortedMap<TopicPartition, Long> committed = new TreeMap<>();

    private boolean isLeaving;

    Application(MemberPlan plan, SimGroup group) {
        this.plan = plan;
        this.group = group;
        this.client = new GroupClient(group, plan.id());
    }

    static Application of(MemberPlan plan, SimGroup group) {
        return plan.protocol() == MemberPlan.Protocol.CONSUMER
                ? new ConsumerApplication(plan, group)
                : new ClassicApplication(plan, group);
    }

    final void take(MemberPlan.Action action) {
        note(action.name().toLowerCase(Locale.ROOT));
        switch (action) {
            case START -> {
                group.members.add(this);
                client.life.soon(this::start);
            }
            case PAUSE -> client.life.threads().pause();
            case RESUME -> client.life.threads().resume();
            case LEAVE -> {
                isLeaving = true;
                client.life.soon(() -> leave(() -> take(MemberPlan.Action.DIE)));
            }
            case DIE -> {
                group.members.remove(this);
                group.ended.add(this);
                client.life.die();
            }
        }
    }

    final boolean isLeaving() {
        return isLeaving;
    }

    abstract void start();

    /** Commits, leaves the group, and then runs the task. */
    abstract void leave(Runnable then);

    abstract String memberId();

    /** The generation or member epoch of its last assignment. */
    abstract int epoch();

    /** Whether it has no reason to join again. */
    abstract boolean isSettled();

    final @Nullable String instanceId() {
        return plan.instance() == 0 ? null : "i" + plan.instance();
    }

    final boolean owns(TopicPartition partition) {
        return positions.containsKey(partition);
    }

    final SortedSet<TopicPartition> owned() {
        return new TreeSet<>(positions.keySet());
    }

    final void acquire(TopicPartition partition, long offset) {
        note("reads " + partition + " from " + offset);
        positions.put(partition, offset);
        committed.put(partition, offset);
        group.onOwnerChange(partition);
    }

    final void release(Collection<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            if (positions.remove(partition) != null) {
                note("gives up " + partition);
                group.onOwnerChange(partition);
            }
        }
    }

    /** Reads what is new, and returns the positions that are not known to be committed. */
    final SortedMap<TopicPartition, Long> read() {
        positions.replaceAll(group::read);
        SortedMap<TopicPartition, Long> open = new TreeMap<>(positions);
        open.entrySet().removeAll(committed.entrySet());
        return open;
    }

    final void onCommitted(SortedMap<TopicPartition, Long> offsets) {
        committed.putAll(offsets);
    }

    final void onFenced() {
        if (!isLeaving) {
            group.fenced.add(this + " was fenced");
        }
    }

    final void note(String what) {
        group.site.world().note(() -> this + ": " + what);
    }

    @Override
    public final String toString() {
        return "member " + plan.id() + " of " + group.name + " (" + memberId() + ", epoch " + epoch() + ")";
    }
}
