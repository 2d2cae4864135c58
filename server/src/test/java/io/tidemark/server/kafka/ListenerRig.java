package io.tidemark.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.model.Principal;
import io.tidemark.model.StorageFormat;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.ClientWarnings;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.SlowTransfers;
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.kafka.sasl.SaslSession;
import io.tidemark.server.kafka.sasl.SaslStep;
import io.tidemark.server.metadata.PendingPush;
import io.tidemark.server.security.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** What a listener is given, with small limits and a manual clock. */
final class ListenerRig {
    static final int MAX_PRODUCE_BYTES = 9 << 20;
    static final int BUDGET_BYTES = 200_000;
    static final int SHARED_BYTES = 32 << 20;
    static final int MAX_CONNECTIONS = 8;
    static final Duration MAX_IDLE = Duration.ofMinutes(1);

    /** The token "hello" gets a challenge, "NAME:secret" logs in, "queued" waits, and anything else fails. */
    static final SaslMechanism MECHANISM = new SaslMechanism() {
        @Override
        public String name() {
            return "FAKE";
        }

        @Override
        public SaslSession start(String clientHost) {
            return (token, result) -> {
                String text = new String(token, UTF_8);
                if (text.equals("hello")) {
                    result.accept(new SaslStep.Challenge("who?".getBytes(UTF_8)));
                } else if (text.equals("queued")) {
                    // The verdict never comes, as behind a long queue.
                    return;
                } else if (text.matches("[a-z][a-z0-9-]{0,20}:secret")) {
                    result.accept(new SaslStep.Success(new Principal(text.replace(":secret", "")), new byte[0]));
                } else {
                    result.accept(new SaslStep.Failure("wrong password or unknown user"));
                }
            };
        }
    };

    final ManualClock clock = new ManualClock();
    final MeterRegistry registry = new SimpleMeterRegistry();
    final Refusals refusals = new Refusals("kafka", registry, clock);
    final InFlightBytes budget = new InFlightBytes(BUDGET_BYTES);
    final AtomicInteger framesTaken = new AtomicInteger();
    final AtomicInteger sentFromFiles = new AtomicInteger();
    final SlowTransfers slowFrames =
            new SlowTransfers(BUDGET_BYTES, budget::waiting, framesTaken::incrementAndGet, clock);
    final ClientBudgets shared = new ClientBudgets(
            new ClientBudgets.Sizes(MAX_CONNECTIONS, 1, 1, SHARED_BYTES, SHARED_BYTES, SHARED_BYTES, 1),
            new ManualScheduler(clock),
            clock);
    final List<String> warnings = new CopyOnWriteArrayList<>();
    volatile boolean ready = true;
    volatile boolean storageFailed;
    volatile int format = StorageFormat.FIRST;
    volatile PendingPush push = PendingPush.NONE;

    KafkaContext context(List<Route<?, ?>> routes) {
        return new KafkaContext(
                new Routes(routes, new BrokerIdentity("cluster", 1), () -> format, () -> push),
                new KafkaLimits(MAX_PRODUCE_BYTES, MAX_IDLE, budget, slowFrames, shared),
                new RequestMeters(registry, clock),
                sentFromFiles::addAndGet,
                new Disconnects(registry, refusals, clock),
                new ClientWarnings(warnings::add, clock),
                clock,
                () -> ready,
                () -> storageFailed);
    }

    static Caller caller(Principal principal) {
        return Caller.of(principal, null, why -> {});
    }

    /** Such as "idle=1 malformed=2". */
    String disconnects() {
        return registry.get("tidemark.kafka.disconnects").counters().stream()
                .filter(counter -> counter.count() > 0)
                .map(ListenerRig::describe)
                .sorted()
                .collect(Collectors.joining(" "));
    }

    private static String describe(Counter counter) {
        return counter.getId().getTag("reason") + "=" + (long) counter.count();
    }

    boolean holdsNothing() {
        return budget.bytes() == 0
                && budget.waiting() == 0
                && shared.all().stream().allMatch(limit -> limit.used() == 0);
    }
}
