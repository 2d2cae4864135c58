package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.mirror.AwaitedTopics.Lack;
import io.tidemark.model.MirrorState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.SourceTopics;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class AwaitedTopicsTest {
    private final LinkFixture link = new LinkFixture();
    private final SortedMap<String, Integer> source = new TreeMap<>();
    private final Map<TopicPartition, BrokerMirrors.Partition> here = new HashMap<>();
    private final AwaitedTopics awaited =
            new AwaitedTopics(any -> Unmirrored.of(new SourceTopics("id", source, 0), here));
    private Duration waited = Duration.ZERO;

    private void have(String topic, int partition, MirrorState.Mode mode) {
        MirrorState state = new MirrorState(mode, "old", new UUID(0, 0), 0, -1, -1, 0, -1, "");
        here.put(new TopicPartition(topic, partition), new BrokerMirrors.Partition(1, 1, state));
    }

    private List<Lack> lacks() {
        waited = waited.plus(AwaitedTopics.PAUSE);
        return awaited.lacks(link.survey(), waited);
    }

    @Test
    void shouldWaitForTheTopicsAndPartitionsThatTheSourceHadAtFirst() {
        source.putAll(Map.of("deleted", 1, "grown", 2, "new", 1, "promoted", 2));
        have("grown", 0, MirrorState.Mode.COPYING);
        have("promoted", 0, MirrorState.Mode.PROMOTED);
        assertThat(lacks()).containsExactly(new Lack("link old does not mirror all of deleted, grown, new yet", false));

        source.remove("deleted");
        source.put("later", 1);
        have("grown", 1, MirrorState.Mode.COPYING);
        have("new", 0, MirrorState.Mode.COPYING);
        assertThat(lacks()).isEmpty();
    }

    @Test
    void shouldNotWaitForATopicThatTheLinkCannotCreate() {
        source.put("taken", 1);
        link.problem("topic", "taken", "another topic has this name");

        assertThat(lacks())
                .containsExactly(
                        new Lack("link old does not mirror all of taken (taken: another topic has this name)", true));
    }
}
