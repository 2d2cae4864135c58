package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Asks brokers for their usage, and does not let a silent one hold up the others' figures. */
final class UsageSurvey {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final Function<Endpoint, CompletableFuture<BrokerUsage>> describe;
    private final Scheduler scheduler;
    private final Duration patience;

    UsageSurvey(Function<Endpoint, CompletableFuture<BrokerUsage>> describe, Scheduler scheduler, Duration timeout) {
        this.describe = describe;
        this.scheduler = scheduler;
        this.patience = timeout.compareTo(PATIENCE) < 0 ? timeout : PATIENCE;
    }

    /**
     * @param known the controller's list, which also has the brokers that are down
     * @param wanted empty for all
     */
    CompletableFuture<ClusterUsage> ask(
            Map<Integer, Metadata.Broker> live, CompletableFuture<List<BrokerStatus>> known, Set<Integer> wanted) {
        SortedMap<Integer, CompletableFuture<BrokerUsage>> asked = new TreeMap<>();
        live.forEach((id, broker) -> {
            if (wanted.isEmpty() || wanted.contains(id)) {
                asked.put(id, describe.apply(broker.client()));
            }
        });
        List<CompletableFuture<?>> all = new ArrayList<>(asked.values());
        all.add(known);
        Cancellable timer = scheduler.schedule(
                patience,
                () -> all.forEach(each -> each.completeExceptionally(new TidemarkException(
                        ErrorCode.REQUEST_TIMED_OUT, "no response within " + patience.toMillis() + " ms"))));
        // Without a controller the live brokers' figures still hold; only the names of the others are missing.
        CompletableFuture<Set<Integer>> expected =
                known.handle((brokers, failure) -> wanted.isEmpty() && failure == null ? ids(brokers) : wanted);
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> timer)
                .thenAccept(Cancellable::cancel)
                .thenCombine(expected, (done, ids) -> collect(asked, ids));
    }

    private static Set<Integer> ids(List<BrokerStatus> brokers) {
        return new TreeSet<>(brokers.stream()
                .filter(broker -> broker.state() != BrokerStatus.State.REMOVED)
                .map(BrokerStatus::id)
                .toList());
    }

    private static ClusterUsage collect(SortedMap<Integer, CompletableFuture<BrokerUsage>> asked, Set<Integer> ids) {
        SortedMap<Integer, BrokerUsage> byBroker = new TreeMap<>();
        SortedMap<Integer, String> missing = new TreeMap<>();
        ids.stream().filter(id -> !asked.containsKey(id)).forEach(id -> missing.put(id, "it is not running"));
        List<CompletionException> failures = new ArrayList<>();
        asked.forEach((id, response) -> {
            try {
                byBroker.put(id, response.join());
            } catch (CompletionException e) {
                failures.add(e);
                missing.put(id, String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage()));
            }
        });
        if (byBroker.isEmpty()) {
            throw failures.isEmpty()
                    ? new TidemarkException(ErrorCode.INVALID_REQUEST, "no running broker has an id in " + ids)
                    : failures.getFirst();
        }
        return new ClusterUsage(byBroker, missing);
    }
}
