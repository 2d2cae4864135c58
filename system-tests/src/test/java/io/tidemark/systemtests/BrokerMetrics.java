package io.tidemark.systemtests;

import io.tidemark.client.net.Metadata;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** What real brokers say at {@code /metrics}. */
final class BrokerMetrics {
    private BrokerMetrics() {}

    /** The sum of the samples whose line begins with {@code prefix}; there must be one. */
    static long sum(Metadata.Broker broker, String prefix) {
        try (InputStream in =
                URI.create("http://" + broker.http() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .reduce(Long::sum)
                    .orElseThrow(() -> new AssertionError("no metric " + prefix));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
