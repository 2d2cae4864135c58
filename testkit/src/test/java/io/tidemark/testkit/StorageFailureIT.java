package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.tidemark.client.producer.Producer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

final class StorageFailureIT {
    private static final List<Path> DIRECTORIES = new CopyOnWriteArrayList<>();

    @Test
    void shouldFailTheTestWhoseBrokerHaltsAndNoOther() {
        SummaryGeneratingListener results = new SummaryGeneratingListener();

        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Example.class))
                                .build(),
                        results);

        assertThat(results.getSummary().getTestsSucceededCount()).isOne();
        assertThat(results.getSummary().getFailures()).singleElement().satisfies(failure -> {
            assertThat(failure.getTestIdentifier().getDisplayName()).startsWith("writes");
            assertThat(failure.getException())
                    .hasMessageStartingWith("broker 1 has halted: ")
                    .hasMessageContaining("broken-0");
        });
        assertThat(DIRECTORIES)
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allSatisfy(path -> assertThat(path).doesNotExist());
    }

    /** Run only by the test above. Each method has a cluster of its own. */
    static final class Example {
        @RegisterExtension
        final TidemarkExtension tidemark =
                TidemarkExtension.withBrokers(1).set("internal.file.faults", "append:*/broken-0/*.log");

        @Test
        void writes(TidemarkCluster cluster) {
            DIRECTORIES.add(cluster.directory());
            cluster.createTopic("broken", 1);
            Producer producer = Clients.producer(cluster);
            producer.send(Clients.record("broken", "lost"));
            await().atMost(Duration.ofSeconds(30)).until(() -> hasHalted(cluster));
            producer.close(Duration.ZERO);
        }

        @Test
        void idles(TidemarkCluster cluster) {
            DIRECTORIES.add(cluster.directory());
        }

        private static boolean hasHalted(TidemarkCluster cluster) {
            try {
                cluster.requireNoFailure();
                return false;
            } catch (IllegalStateException e) {
                return true;
            }
        }
    }
}
