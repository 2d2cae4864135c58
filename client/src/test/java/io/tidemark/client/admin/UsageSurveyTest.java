package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class UsageSurveyTest {
    private final List<Runnable> timers = new ArrayList<>();
    private final Map<Integer, CompletableFuture<BrokerUsage>> responses = new TreeMap<>();
    private final CompletableFuture<List<BrokerStatus>> known = new CompletableFuture<>();

    @Test
    void shouldSumTheBrokersThatRespondAndNameTheOthers() {
        respond(1, usage("a", 10, 0), usage("b", 25, 20, "request_percentage"));
        respond(2, usage("a", 20, 0), usage("b", 1, 50, "fair_share"));
        responses.put(3, new CompletableFuture<>());
        known.complete(List.of(status(4, BrokerStatus.State.DOWN), status(5, BrokerStatus.State.REMOVED)));

        CompletableFuture<ClusterUsage> asked = ask(Set.of());
        assertThat(asked).isNotDone();
        List.copyOf(timers).forEach(Runnable::run);

        ClusterUsage found = asked.join();
        assertThat(found.missing())
                .isEqualTo(Map.of(3, "REQUEST_TIMED_OUT: no response within 3000 ms", 4, "it is not running"));
        assertThat(found.summed(ClusterUsage.Order.BYTES))
                .containsExactly(
                        new ClusterUsage.Row(usage("a", 30, 0), List.of(1, 2)),
                        new ClusterUsage.Row(usage("b", 26, 50, "fair_share", "request_percentage"), List.of(1, 2)));
        assertThat(found.perBroker(ClusterUsage.Order.THROTTLED))
                .extracting(row -> row.usage().clientId() + row.brokers())
                .containsExactly("b[2]", "b[1]", "a[2]", "a[1]");
    }

    @Test
    void shouldAskOnlyTheWantedBrokersAndNeedNoController() {
        respond(1, usage("a", 10, 0));
        responses.put(2, new CompletableFuture<>());
        known.completeExceptionally(new TidemarkException(ErrorCode.NOT_CONTROLLER, "none"));

        assertThat(ask(Set.of(1, 7)))
                .isCompletedWithValueMatching(found -> found.byBroker().keySet().equals(Set.of(1))
                        && found.missing().keySet().equals(Set.of(7)));
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldFailIfNoBrokerGivesItsUsage() {
        TidemarkException refusal = new TidemarkException(ErrorCode.AUTHORIZATION_FAILED, "no right");
        responses.put(1, CompletableFuture.failedFuture(refusal));
        known.complete(List.of());

        assertThatThrownBy(ask(Set.of())::join).cause().isSameAs(refusal);
        assertThatThrownBy(ask(Set.of(7))::join).hasMessageContaining("no running broker has an id in [7]");
    }

    private CompletableFuture<ClusterUsage> ask(Set<Integer> wanted) {
        Map<Integer, Metadata.Broker> live = new TreeMap<>();
        responses.keySet().forEach(id -> live.put(id, new Metadata.Broker(id, new Endpoint("b", id), null, "")));
        Scheduler scheduler = new Scheduler() {
            @Override
            public Cancellable schedule(Duration delay, Runnable task) {
                timers.add(task);
                return () -> timers.remove(task);
            }

            @Override
            public Cancellable scheduleEvery(Duration period, Runnable task) {
                throw new UnsupportedOperationException();
            }
        };
        return new UsageSurvey(at -> responses.get(at.port()), scheduler, Duration.ofSeconds(15))
                .ask(live, known, wanted);
    }

    private void respond(int broker, ClientUsage... clients) {
        responses.put(broker, CompletableFuture.completedFuture(new BrokerUsage(List.of(clients), 0)));
    }

    private static ClientUsage usage(String clientId, double amount, double throttled, String... why) {
        return new ClientUsage("u", "", clientId, amount, 2 * amount, 3 * amount, 4 * amount, throttled, List.of(why));
    }

    private static BrokerStatus status(int id, BrokerStatus.State state) {
        return new BrokerStatus(id, state, false, new Endpoint("b", id), "", 0, 0, 0, 0, 0, List.of());
    }
}
