package io.tidemark.chaos.observe;

import io.tidemark.chaos.model.Sample;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Takes from a broker's {@code /metrics} those that tell how it fares under faults. */
final class MetricsPage {
    private static final int MAX_PAGE_BYTES = 4 << 20;
    private static final Pattern KEPT = Pattern.compile(
            "^(tidemark_(?:(?:replica|controller|zk|purgatory|cleaner)_\\w+|log_corrupt_partitions|connections)|"
                    + Sample.SENDFILE_BYTES
                    + "|process_open_fds|jvm_memory_used_bytes)(?:\\{.*})? (-?\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)$",
            Pattern.MULTILINE);

    private static final Pattern RACK_BYTES = Pattern.compile(
            "^tidemark_rack_bytes_out_total\\{.*consumer_rack=\"(\\w+)\".*role=\"(\\w+)\".*} (\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)$",
            Pattern.MULTILINE);

    private static final Pattern VERSION =
            Pattern.compile("^tidemark_build_info\\{.*version=\"([^\"]+)\"", Pattern.MULTILINE);

    private MetricsPage() {}

    /** Empty if the broker does not answer: faults are expected. */
    static Map<String, Double> fetch(Endpoint http, Duration timeout) {
        try {
            URLConnection page =
                    URI.create("http://" + http + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
            page.setConnectTimeout((int) timeout.toMillis());
            page.setReadTimeout((int) timeout.toMillis());
            try (InputStream in = page.getInputStream()) {
                return parse(new String(in.readNBytes(MAX_PAGE_BYTES), StandardCharsets.UTF_8));
            }
        } catch (IOException silent) {
            return Map.of();
        }
    }

    /** Each metric summed over its labels, except those of bytes by rack and of the version. */
    static Map<String, Double> parse(String page) {
        Map<String, Double> kept = KEPT.matcher(page)
                .results()
                .collect(Collectors.toMap(
                        line -> line.group(1), line -> Double.valueOf(line.group(2)), Double::sum, TreeMap::new));
        RACK_BYTES
                .matcher(page)
                .results()
                .forEach(line -> kept.put(
                        Sample.RACK_BYTES + line.group(1) + "_" + line.group(2), Double.valueOf(line.group(3))));
        VERSION.matcher(page).results().forEach(line -> kept.put(Sample.VERSION + line.group(1), 1.0));
        return kept;
    }
}
