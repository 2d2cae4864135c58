package io.tidemark.cli.debug;

import io.tidemark.cli.cluster.HealthPoll;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.BrokerMirrors;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The parts of a bundle that brokers provide. None of them reads a record. */
final class ClusterParts {
    private static final int GROUPS_AT_ONCE = 16;

    private final Admin admin;
    private final Metadata metadata;
    private final Duration timeout;

    ClusterParts(Admin admin, Metadata metadata, Duration timeout) {
        this.admin = admin;
        this.metadata = metadata;
        this.timeout = timeout;
    }

    /** Everything but the metrics. */
    List<Part> state() {
        List<Part> parts = new ArrayList<>(List.of(
                json("cluster.jsonl", () -> List.of(withoutTopics(metadata))),
                json("topics.jsonl", () -> metadata.topics().values()),
                json("brokers.jsonl", () -> admin.describeBrokers().get()),
                json("acls.jsonl", () -> admin.describeAcls().get().acls()),
                json("quotas.jsonl", () -> unlessOlder(admin.describeQuotas())),
                json("reassignments.jsonl", () -> admin.listReassignments().get()),
                json(
                        "mirrors.jsonl",
                        () -> unlessOlder(admin.mirrors().describe("").thenApply(ClusterParts::agreed))),
                json(
                        "autopilot.jsonl",
                        () -> unlessOlder(admin.describeAutopilot(false).thenApply(List::of))),
                json("health.jsonl", this::health),
                new Part("groups.jsonl", this::groups)));
        for (Metadata.Broker broker : metadata.brokers().values()) {
            Endpoint at = broker.client();
            parts.add(json(
                    path(broker, "settings.jsonl"),
                    () -> admin.describeConfigs(at).get()));
            parts.add(json(path(broker, "log-dirs.jsonl"), () -> logDirectories(at)));
            parts.add(json(
                    path(broker, "mirrors.jsonl"),
                    () -> unlessOlder(admin.mirrors().describeLocal(at, "").thenApply(ClusterParts::local))));
            parts.add(json(
                    path(broker, "clients.jsonl"),
                    () -> unlessOlder(admin.describeUsage(at).thenApply(BrokerUsage::clients))));
        }
        return parts;
    }

    /** One reading of each broker's metrics, which include its version. */
    List<Part> metrics(int reading) {
        return metadata.brokers().values().stream()
                .map(broker -> new Part(path(broker, "metrics-" + reading + ".txt"), lines -> scrape(broker, lines)))
                .toList();
    }

    /** Empty from a broker of a release that does not know the call. */
    private static List<?> unlessOlder(CompletableFuture<? extends List<?>> response)
            throws InterruptedException, ExecutionException {
        try {
            return response.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TidemarkException failure && failure.error() == ErrorCode.INVALID_REQUEST) {
                return List.of();
            }
            throw e;
        }
    }

    private static List<Object> agreed(BrokerMirrors mirrors) {
        List<Object> lines = new ArrayList<>(mirrors.links().values());
        mirrors.partitions()
                .forEach((name, each) -> lines.add(new TreeMap<>(Map.of("partition", name, "mirror", each))));
        return lines;
    }

    private static List<Object> local(BrokerMirrors mirrors) {
        List<Object> lines = new ArrayList<>(mirrors.statuses());
        lines.addAll(mirrors.problems());
        return lines;
    }

    private static Metadata withoutTopics(Metadata all) {
        return new Metadata(
                all.clusterId(),
                all.controllerId(),
                all.controllerEpoch(),
                all.answeredBy(),
                all.brokers(),
                new TreeMap<>(),
                all.format());
    }

    private List<?> health() {
        var health = HealthPoll.ask(admin, metadata, timeout.dividedBy(2));
        List<Object> lines = new ArrayList<>(List.of(Map.of("healthy", health.isHealthy())));
        lines.addAll(health.problems());
        lines.addAll(health.warnings());
        return lines;
    }

    private List<?> logDirectories(Endpoint broker) throws InterruptedException, ExecutionException {
        var held = admin.describeReplicas(broker).get();
        List<Object> lines = new ArrayList<>(held.directories());
        lines.addAll(held.replicas());
        return lines;
    }

    /** A coordinator that does not respond must leave time for the groups of the others. */
    private void groups(Consumer<String> lines) throws InterruptedException, ExecutionException, IOException {
        GroupList list = admin.groups().list().get();
        List<String> problems = new ArrayList<>(list.problems());
        for (int from = 0; from < list.groups().size(); from += GROUPS_AT_ONCE) {
            List<GroupDescription.Summary> batch =
                    list.groups().stream().skip(from).limit(GROUPS_AT_ONCE).toList();
            List<CompletableFuture<String>> asked =
                    batch.stream().map(this::group).toList();
            for (int i = 0; i < batch.size(); i++) {
                try {
                    lines.accept(asked.get(i).get());
                } catch (ExecutionException e) {
                    lines.accept(JsonLines.of(Map.of("group", Map.of("summary", batch.get(i)))));
                    problems.add("group " + batch.get(i).group() + ": " + Bundle.describe(e));
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new IOException(
                    problems.getFirst() + (problems.size() > 1 ? "; and " + (problems.size() - 1) + " more" : ""));
        }
    }

    private CompletableFuture<String> group(GroupDescription.Summary summary) {
        CompletableFuture<? extends List<?>> lags = summary.protocol() == GroupDescription.Protocol.SHARE
                ? admin.groups().queueLag(summary.group())
                : admin.groups().lag(summary.group());
        return admin.groups()
                .describe(summary.group())
                .thenCombine(lags, (group, lag) -> JsonLines.of(new TreeMap<>(Map.of("group", group, "lag", lag))))
                .orTimeout(timeout.toMillis() / 3, TimeUnit.MILLISECONDS);
    }

    private void scrape(Metadata.Broker broker, Consumer<String> lines) throws IOException {
        Endpoint http = broker.http();
        if (http == null) {
            throw new IOException("the broker publishes no HTTP address");
        }
        // Otherwise the metrics of this machine's broker would appear under another's id.
        if (InetAddress.getByName(http.host()).isLoopbackAddress() && !isLocal(broker.client())) {
            throw new IOException("the broker serves HTTP at " + http + " only; collect a bundle on its machine");
        }
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + http + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) Math.min(timeout.toMillis(), Integer.MAX_VALUE));
        connection.setReadTimeout(connection.getConnectTimeout());
        try (InputStream in = connection.getInputStream()) {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("HTTP status " + connection.getResponseCode());
            }
            LocalParts.readLines(in, line -> lines.accept(Redaction.text(line)));
        } finally {
            connection.disconnect();
        }
    }

    private static boolean isLocal(Endpoint endpoint) throws IOException {
        InetAddress address = InetAddress.getByName(endpoint.host());
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    private static Part json(String name, Callable<Collection<?>> items) {
        return new Part(name, lines -> items.call().forEach(item -> lines.accept(JsonLines.of(item))));
    }

    private static String path(Metadata.Broker broker, String name) {
        return "broker-" + broker.id() + "/" + name;
    }
}
