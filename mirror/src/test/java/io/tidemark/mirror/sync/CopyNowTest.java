package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CopyNowTest extends SyncRig {
    private static final String READ = "ALLOW User:app READ TOPIC orders";
    private static final List<String> TOPICS = List.of("orders");

    private final FakeSource.Topic orders = source.create("orders", 1);

    /** Returns as soon as it has ended, which is long before the next round. */
    private Optional<String> outcome(CompletableFuture<Optional<String>> copy) {
        for (int ms = 0; ms < 2_000 && !copy.isDone(); ms++) {
            loops.advance(Duration.ofMillis(1));
        }
        assertThat(copy).isDone();
        return copy.join();
    }

    @Test
    void shouldEndOnlyOnceTheChangesAreMade() {
        link(".*");
        orders.set("retention.ms", "5").partitions = 2;
        source.grant(READ);

        assertThat(outcome(sync.copyNow(LINK, TOPICS))).isEmpty();
        assertThat(cluster.topics.get("orders").configs()).containsEntry("retention.ms", "5");
        assertThat(cluster.topics.get("orders").partitions()).hasSize(2);
        assertThat(cluster.aclsInWords()).containsExactly(READ);
    }

    @Test
    void shouldNotCountARoundThatHasReadTheSourceBeforeTheCall() {
        link(".*");
        source.requests.clear();
        var unused = sync.copyNow(LINK, TOPICS);
        while (source.requests.stream().noneMatch(DescribeConfigsMessages.Request.class::isInstance)) {
            loops.advance(Duration.ofMillis(1));
        }
        source.grant(READ);

        assertThat(outcome(sync.copyNow(LINK, TOPICS))).isEmpty();
        assertThat(cluster.aclsInWords()).containsExactly(READ);
    }

    @Test
    void shouldEndThoughTheControllerRefusesChangesInTurn() {
        cluster.refusal = Optional.of("too many partitions");
        link(".*");
        source.create("later", 1);

        assertThat(outcome(sync.copyNow(LINK, TOPICS))).isEmpty();
        assertThat(problems()).contains("TOPIC later: cannot create it: too many partitions");
    }

    @Test
    void shouldNotEndWithChangesThatADeposedControllerHasLeftOut() {
        link(".*");
        orders.set("retention.ms", "-1");
        source.grant(READ);

        // No push tells of it while ZooKeeper is down.
        cluster.isController = false;
        assertThat(outcome(sync.copyNow(LINK, TOPICS))).contains("the link or the controller has changed");

        cluster.isController = true;
        assertThat(outcome(sync.copyNow(LINK, TOPICS))).isEmpty();
        assertThat(cluster.topics.get("orders").configs()).containsEntry("retention.ms", "-1");
        assertThat(cluster.aclsInWords()).containsExactly(READ);
    }

    @Test
    void shouldNotEndWithChangesThatWereLeftOutForAChangedLink() {
        link(".*");
        source.grant(READ);
        cluster.links = new TreeMap<>();

        assertThat(outcome(sync.copyNow(LINK, TOPICS))).contains("the link or the controller has changed");
    }

    @Test
    void shouldNotEndForAMirrorThatTheSourceHasNotListed() {
        source.create("other", 1);
        link(".*");
        source.topics.remove("orders");

        assertThat(outcome(sync.copyNow(LINK, TOPICS)))
                .contains("the source does not list orders as it was copied, so its settings are unknown");
        assertThat(outcome(sync.copyNow(LINK, List.of("other")))).isEmpty();

        source.topics.put("orders", orders);
        assertThat(outcome(sync.copyNow(LINK, TOPICS))).isEmpty();
    }

    @Test
    void shouldSayWhyItHasToBeRepeated() {
        assertThat(outcome(sync.copyNow(LINK, TOPICS))).contains("the link is paused, or not known to this broker");

        link(".*");
        source.isDown = true;
        assertThat(outcome(sync.copyNow(LINK, TOPICS))).contains("the source is down");

        CompletableFuture<Optional<String>> interrupted = sync.copyNow(LINK, TOPICS);
        cluster.isController = false;
        sync.onPush();
        assertThat(outcome(interrupted)).contains("the link or the controller has changed");
        assertThat(outcome(sync.copyNow(LINK, TOPICS))).contains("the controller has changed");
    }
}
