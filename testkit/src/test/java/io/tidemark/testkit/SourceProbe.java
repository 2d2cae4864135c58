package io.tidemark.testkit;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.mirror.net.NettySources;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Connects as a link does, with the settings of a Kafka client. */
final class SourceProbe {
    private SourceProbe() {}

    /** The topics that the source shows, or the kind and the message of the failure. */
    static String topics(Path directory, Map<String, Object> settings) throws IOException {
        Path file = directory.resolve("source.properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            Properties properties = new Properties();
            properties.putAll(settings);
            properties.store(out, null);
        }
        try (NettySources sources = NettySources.ofFile(file);
                SystemEventLoops loops = new SystemEventLoops(
                        new SystemClock(),
                        (task, thrown) -> thrown.printStackTrace(),
                        new LoopMetrics(new SimpleMeterRegistry()))) {
            EventLoop loop = loops.open("link");
            SourceCluster source = new SourceCluster(sources, "source", "", loop, Duration.ofSeconds(30));
            return CompletableFuture.supplyAsync(() -> source.metadata(null), loop)
                    .join()
                    .join()
                    .topics()
                    .keySet()
                    .toString();
        } catch (SourceException | CompletionException e) {
            SourceException failure = (SourceException) (e instanceof SourceException ? e : e.getCause());
            return failure.kind() + " " + failure.getMessage();
        }
    }
}
