package io.tidemark.coordination.zookeeper;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.zookeeper.metrics.MetricsProviderLifeCycleException;
import org.apache.zookeeper.metrics.impl.DefaultMetricsProvider;
import org.jspecify.annotations.Nullable;

/**
 * Serves a ZooKeeper server's metrics to Prometheus; {@code metricsProvider.className} in {@code zoo.cfg} names it. ZooKeeper's own
 * provider needs a servlet container, which the distribution does not carry. Settings ({@code httpHost}, {@code httpPort}) and
 * the names of gauges, sums and counts are that provider's. The server calls it from its main thread.
 */
public final class ZooKeeperMetrics extends DefaultMetricsProvider {
    /** Leaves out the names that hold a part of a node's path with other characters, or begin with a follower's id. */
    private static final Pattern VALID_NAME = Pattern.compile("[a-zA-Z_]\\w*");

    private String host = "127.0.0.1";
    private String port = "7000";
    private @Nullable HttpServer server;

    @Override
    public void configure(Properties settings) {
        host = settings.getProperty("httpHost", host);
        port = settings.getProperty("httpPort", port);
    }

    @Override
    public void start() throws MetricsProviderLifeCycleException {
        // One thread answers: a caller that stalls must not keep it for more than these seconds.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", "5");
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", "5");
        try {
            server = HttpServer.create(new InetSocketAddress(host, Integer.parseInt(port)), 0);
            server.createContext("/metrics", this::answer);
            server.start();
        } catch (IOException | IllegalArgumentException e) {
            throw new MetricsProviderLifeCycleException("cannot serve metrics on " + host + ":" + port, e);
        }
    }

    @Override
    public void stop() {
        if (server != null) {
            server.stop(0);
        }
        super.stop();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            StringBuilder page = new StringBuilder();
            dump((name, value) -> {
                if (value instanceof Number && VALID_NAME.matcher(exposed(name)).matches()) {
                    page.append(exposed(name)).append(' ').append(value).append('\n');
                }
            });
            byte[] body = page.toString().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static String exposed(String name) {
        return name.replaceFirst("^sum_(.*)", "$1_sum").replaceFirst("^cnt_(.*)", "$1_count");
    }
}
