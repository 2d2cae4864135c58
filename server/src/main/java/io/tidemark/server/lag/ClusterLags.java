package io.tidemark.server.lag;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.metadata.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks the leaders of partitions for the lag of positions. Leaders are asked in parallel, each with one request at a time. Nothing is
 * retried. Thread-safe; never blocks.
 */
public final class ClusterLags {
    /** What a leader has not reported by then is unknown. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Supplier<ClusterView> view;
    private final LagRoute route;
    private final EventLoop loop;

    public ClusterLags(Supplier<ClusterView> view, LagRoute route, EventLoop loop) {
        this.view = view;
        this.route = route;
        this.loop = loop;
    }

    /** @param callback gets a lag for every position, once, on the loop, within {@link #TIMEOUT} */
    public void measure(List<Position> positions, Consumer<Map<Position, Lag>> callback) {
        loop.execute(() -> new Round(callback).start(positions));
    }

    /** Empty if this broker knows no such topic. */
    public Optional<TopicId> topicId(String topic) {
        return view.get().idOf(topic);
    }

    MirrorState mirror(TopicPartition partition) {
        return view.get().partition(partition).map(PartitionState::mirror).orElse(MirrorState.NONE);
    }

    /** Whether this broker knows the partition in a lower leader epoch than the position's. A mirror may lag behind its source's epochs. */
    boolean hasFutureEpoch(Position position) {
        return view.get()
                .partition(position.partition())
                .filter(state -> !state.mirror().isMirror() && state.leaderEpoch() < position.leaderEpoch())
                .isPresent();
    }

    /** Confined to the loop. */
    private final class Round {
        private final Map<Position, Lag> lags = new HashMap<>();
        private final Consumer<Map<Position, Lag>> callback;
        private final Cancellable timeout = loop.schedule(TIMEOUT, this::finish);
        private int openLeaders;
        private boolean finished;

        Round(Consumer<Map<Position, Lag>> callback) {
            this.callback = callback;
        }

        void start(List<Position> positions) {
            ClusterView cluster = view.get();
            Map<BrokerRegistration, List<Position>> byLeader = new LinkedHashMap<>();
            Lag timedOut = Lag.unknown(ErrorCode.REQUEST_TIMED_OUT);
            for (Position position : positions) {
                BrokerRegistration leader = cluster.partition(position.partition())
                        .map(state -> cluster.brokers().get(state.leader()))
                        .orElse(null);
                if (leader == null) {
                    lags.put(position, Lag.unknown(ErrorCode.LEADER_NOT_AVAILABLE));
                } else if (lags.put(position, timedOut) == null) {
                    byLeader.computeIfAbsent(leader, key -> new ArrayList<>()).add(position);
                }
            }
            openLeaders = byLeader.size();
            // A leader's requests share half of the time for their reads, so that the last one still gets its offsets.
            byLeader.forEach((leader, all) ->
                    ask(leader, all, TIMEOUT.dividedBy(2L * (1 + all.size() / LeaderLags.MAX_POSITIONS))));
            if (byLeader.isEmpty()) {
                finish();
            }
        }

        private void ask(BrokerRegistration leader, List<Position> left, Duration readTime) {
            int count = Math.min(left.size(), LeaderLags.MAX_POSITIONS);
            route.measure(
                    leader,
                    left.subList(0, count),
                    readTime,
                    found -> loop.execute(() -> {
                        if (finished) {
                            return;
                        }
                        for (int i = 0; i < count; i++) {
                            lags.put(left.get(i), found.get(i));
                        }
                        if (count < left.size()) {
                            ask(leader, left.subList(count, left.size()), readTime);
                        } else if (--openLeaders == 0) {
                            finish();
                        }
                    }));
        }

        private void finish() {
            if (!finished) {
                finished = true;
                timeout.cancel();
                callback.accept(lags);
            }
        }
    }
}
