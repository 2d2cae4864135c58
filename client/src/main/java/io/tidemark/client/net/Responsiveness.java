package io.tidemark.client.net;

import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Which brokers respond to this client. A late call proves little: a healthy leader's acknowledgements are late too while its follower is
 * silent. So such a broker gets a probe, an empty metadata request, and is in doubt only until it responds. Confined to the client's loop.
 */
final class Responsiveness {
    private static final Wire.MetadataCall PROBE = new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.NAMED);

    /** The time that a probe may take, and the least time between two probes of one broker. */
    private static final long PROBE_NS = Duration.ofMillis(500).toNanos();

    /** A slow transfer is reported once a second. */
    private static final long MOVING_NS = Duration.ofMillis(1_500).toNanos();

    private static final long MIN_HEAD_START_NS = Duration.ofMillis(250).toNanos();

    private final EventLoop loop;
    private final Clock clock;
    private final Map<BrokerConnection, Probe> probes = new LinkedHashMap<>();
    private final Map<BrokerConnection, Long> responseNs = new LinkedHashMap<>();

    private enum State {
        IN_FLIGHT,
        TIMED_OUT,
        /** A refused connection counts too: it costs a caller no time. */
        RESPONDED
    }

    private record Probe(long sinceNs, State state) {}

    Responsiveness(EventLoop loop, Clock clock) {
        this.loop = loop;
        this.clock = clock;
    }

    static boolean isMoving(BrokerConnection broker) {
        return broker.idleNs() < MOVING_NS;
    }

    /** Sends a probe, unless one is in flight or has just got its response. */
    void probe(BrokerConnection broker) {
        long nowNs = clock.monotonicNs();
        Probe last = probes.get(broker);
        if (last != null && (last.state() == State.IN_FLIGHT || nowNs - last.sinceNs() < PROBE_NS)) {
            return;
        }
        probes.put(broker, new Probe(nowNs, State.IN_FLIGHT));
        broker.metadata(PROBE, reply -> {
            boolean timedOut =
                    reply instanceof Reply.Failure<?> failure && failure.error() == ErrorCode.REQUEST_TIMED_OUT;
            // The pause runs from the response, or a slow broker would be in doubt all the time.
            loop.execute(() -> probes.replace(
                    broker,
                    timedOut ? new Probe(nowNs, State.TIMED_OUT) : new Probe(clock.monotonicNs(), State.RESPONDED)));
        });
    }

    boolean isInDoubt(BrokerConnection broker) {
        Probe last = probes.get(broker);
        return last != null && last.state() != State.RESPONDED;
    }

    boolean isSilent(BrokerConnection broker) {
        Probe last = probes.get(broker);
        return last != null
                && last.state() != State.RESPONDED
                && clock.monotonicNs() - last.sinceNs() >= PROBE_NS
                && !isMoving(broker);
    }

    void responded(BrokerConnection broker, long sentNs) {
        responseNs.put(broker, clock.monotonicNs() - sentNs);
    }

    /**
     * How long this broker is asked alone. It follows the last response time: otherwise a busy cluster would get every request twice, and a
     * distant broker would never be heard beside a near one whose metadata is stale.
     */
    Duration headStart(BrokerConnection broker) {
        return Duration.ofNanos(Math.max(MIN_HEAD_START_NS, 2 * responseNs.getOrDefault(broker, 0L)));
    }

    void keepOnly(Collection<BrokerConnection> open) {
        probes.keySet().retainAll(open);
        responseNs.keySet().retainAll(open);
    }
}
