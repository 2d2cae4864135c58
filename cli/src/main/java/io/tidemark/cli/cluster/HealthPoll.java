package io.tidemark.cli.cluster;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterHealth.Statement;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks every live broker for its view of the cluster, and the controller for a sign of life, all at once. */
public final class HealthPoll {
    /** A broker that takes longer is not well, whatever its answer is. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private HealthPoll() {}

    /**
     * The verdict now. Fails as {@link Admin#describeCluster} does when no broker can be asked who lives.
     *
     * @param limit for each broker's answer, if it is shorter than three seconds
     */
    public static ClusterHealth ask(Admin admin, Metadata any, Duration limit) {
        Duration patience = patience(limit);
        SortedMap<Integer, CompletableFuture<Metadata>> asked = askViews(admin, any, patience);
        SortedMap<Integer, CompletableFuture<List<Finding>>> reported = new TreeMap<>();
        any.brokers()
                .forEach((id, broker) -> reported.put(
                        id,
                        admin.describeHealth(broker.client()).orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)));
        CompletableFuture<List<BrokerStatus>> described = admin.describeBrokers();
        CompletableFuture<Boolean> controllerAnswers = described
                .handle((brokers, failure) -> failure == null || isRefusal(failure))
                .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS);
        SortedMap<Integer, List<Finding>> findings = new TreeMap<>();
        reported.forEach((id, response) -> findings.put(id, findings(Objects.requireNonNull(asked.get(id)), response)));
        ClusterHealth health = judge(any, asked, patience).withFindings(findings);
        if (!controllerAnswers.join()) {
            return health.withSilentController();
        }
        List<BrokerStatus> known = described.exceptionally(refusal -> List.of()).join();
        return health.withUnresponsive(known).withSlow(known);
    }

    /** What {@link #ask} tells a caller without DESCRIBE on the cluster, but without the requests that would be refused and audited. */
    public static ClusterHealth askWithoutClusterRight(Admin admin, Metadata any, Duration limit) {
        Duration patience = patience(limit);
        return judge(any, askViews(admin, any, patience), patience);
    }

    private static Duration patience(Duration limit) {
        return limit.compareTo(PATIENCE) < 0 ? limit : PATIENCE;
    }

    private static SortedMap<Integer, CompletableFuture<Metadata>> askViews(
            Admin admin, Metadata any, Duration patience) {
        SortedMap<Integer, CompletableFuture<Metadata>> asked = new TreeMap<>();
        any.brokers()
                .forEach((id, broker) -> asked.put(
                        id,
                        admin.describeClusterAt(broker.client())
                                .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)));
        return asked;
    }

    private static ClusterHealth judge(
            Metadata any, SortedMap<Integer, CompletableFuture<Metadata>> asked, Duration patience) {
        SortedMap<Integer, Statement> statements = new TreeMap<>();
        asked.forEach((id, answer) -> statements.put(id, statement(answer, patience)));
        return ClusterHealth.of(any.brokers(), statements);
    }

    /**
     * Waits for a broker's findings. A failed call gives a warning, or the broker would look healthy. That is left out for an older version,
     * for a caller without the right, and for a broker that sent no view either, which is a problem already.
     */
    static List<Finding> findings(CompletableFuture<Metadata> view, CompletableFuture<List<Finding>> response) {
        try {
            return response.join();
        } catch (CompletionException e) {
            boolean isRefused = e.getCause() instanceof TidemarkException failure
                    && isRefusal(failure)
                    && failure.error() != ErrorCode.UNKNOWN_SERVER_ERROR;
            boolean isSilent =
                    view.handle((metadata, failure) -> failure != null).join();
            if (isRefused || isSilent) {
                return List.of();
            }
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            String reason = cause instanceof TimeoutException ? "no response in time" : cause.getMessage();
            return List.of(new Finding(Finding.Kind.OTHER, "", "did not report its own findings: " + reason));
        }
    }

    /** A caller who may not ask learns nothing against the controller. */
    private static boolean isRefusal(Throwable failure) {
        return failure instanceof TidemarkException refusal && !refusal.error().isRetriable();
    }

    private static Statement statement(CompletableFuture<Metadata> answer, Duration patience) {
        try {
            return new Statement.Said(answer.join());
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                return new Statement.Silent("no response within " + patience.toMillis() + " ms");
            }
            if (e.getCause() instanceof TidemarkException failure) {
                return new Statement.Silent(String.valueOf(failure.getMessage()));
            }
            throw e;
        }
    }
}
