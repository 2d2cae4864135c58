package io.tidemark.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TopicIndexTest {
    private static final TopicState A = topic("a", 1);
    private static final TopicState B = topic("b", 2);

    private final ClusterView view = after(ClusterView.EMPTY, true, List.of(A, B));

    private static TopicState topic(String name, long id) {
        return new TopicState(name, new TopicId(id, id), new TreeMap<>(), new TreeMap<>());
    }

    private static ClusterView after(ClusterView view, boolean full, List<TopicState> topics, DeletedTopic... deleted) {
        return view.after(new ClusterUpdate(full, new TreeMap<>(), 1, topics, List.of(deleted), BrokerPolicy.NONE), 1);
    }

    @Test
    void shouldForgetTheIdOfAReplacedOrDeletedTopic() {
        TopicState again = topic("a", 3);

        ClusterView next = after(view, false, List.of(again), new DeletedTopic("b", B.id()));

        assertThat(next.topicNames()).containsOnlyKeys(again.id());
        assertThat(next.topic(again.id())).contains(again);
        assertThat(view.topic(A.id())).contains(A);
        assertThat(after(view, true, List.of(B)).topic(A.id())).isEmpty();
    }

    @Test
    void shouldShareTheIndexWhileNoTopicComesOrGoes() {
        ClusterView next = after(view, false, List.of(A), new DeletedTopic("b", new TopicId(9, 9)));

        assertThat(next.topicNames()).isSameAs(view.topicNames());
    }
}
