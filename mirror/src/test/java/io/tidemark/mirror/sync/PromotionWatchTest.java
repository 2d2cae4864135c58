package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PromotionWatchTest extends SyncRig {
    private final FakeSource.Topic orders = source.create("orders", 2);

    PromotionWatchTest() {
        link(".*");
        orders.end = 10;
        cluster.firstOwnOffset = 10;
        cluster.setMode("orders", MirrorState.Mode.PROMOTED);
        cluster.isController = false;
        link(".*");
    }

    @Test
    void shouldReportALateWriteUntilTheSourcesTopicIsDeleted() {
        assertThat(problems()).isEmpty();
        orders.end = 11;
        round();
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("PROMOTED_TOPIC orders")
                .contains("offset 10");

        source.isDown = true;
        round();
        assertThat(problems()).anyMatch(text -> text.startsWith("PROMOTED_TOPIC orders"));

        source.isDown = false;
        source.topics.clear();
        round();
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldReportNewPartitionsAndANewTopicOfTheName() {
        orders.partitions = 3;
        round();
        assertThat(problems()).singleElement().asString().contains("has 3 partitions, and only 2");

        source.create("orders", 1).id = new UUID(8, 8);
        round();
        assertThat(problems()).singleElement().asString().contains("created the topic again");
    }

    @Test
    void shouldAcceptASourceThatNowCopiesThisCluster() {
        orders.end = 50;
        orders.endEpoch = FakeCluster.FIRST_OWN_EPOCH;
        orders.leaderEpoch = FakeCluster.FIRST_OWN_EPOCH + 5;
        round();

        assertThat(problems()).isEmpty();
    }
}
