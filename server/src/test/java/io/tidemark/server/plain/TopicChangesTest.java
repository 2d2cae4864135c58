package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.MetadataCache;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class TopicChangesTest {
    private final MetadataCache metadata = new MetadataCache();
    private final TopicChanges changes = new TopicChanges(metadata);

    @Test
    void shouldForgetADeletedTopicWithoutAnotherPublishToIt() {
        push(topic("deleted", 1), topic("replaced", 2));
        assertThat(List.of("deleted", "replaced")).noneMatch(changes::hasChanged);

        push(topic("replaced", 3));

        List<String> refreshed = new ArrayList<>();
        changes.forgetDeleted(refreshed::add);
        changes.forgetDeleted(refreshed::add);

        assertThat(refreshed).containsExactly("deleted");
        assertThat(changes.hasChanged("replaced")).isTrue();
    }

    @Test
    void shouldReportATopicThatIsCreatedAgainWhileItIsBeingForgotten() {
        push(topic("brief", 1));
        assertThat(changes.hasChanged("brief")).isFalse();
        push();

        changes.forgetDeleted(name -> {
            push(topic(name, 2));
            assertThat(changes.hasChanged(name)).isTrue();
        });
        push(topic("brief", 3));

        assertThat(changes.hasChanged("brief")).isTrue();
    }

    private void push(TopicState... all) {
        metadata.apply(new ClusterUpdate(true, new TreeMap<>(), 1, List.of(all), List.of()), 1);
    }

    private static TopicState topic(String name, int id) {
        return new TopicState(name, new TopicId(1, id), new TreeMap<>(), new TreeMap<>());
    }
}
