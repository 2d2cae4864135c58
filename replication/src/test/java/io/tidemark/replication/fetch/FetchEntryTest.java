package io.tidemark.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

final class FetchEntryTest {
    /** Fails for a new component too, until it is varied here and compared there. */
    @Test
    void shouldCompareEveryComponent() {
        for (int i = 0; i < FetchEntry.class.getRecordComponents().length; i++) {
            assertThat(differingIn(i))
                    .isEqualTo(differingIn(i))
                    .hasSameHashCodeAs(differingIn(i))
                    .isNotEqualTo(differingIn(-1));
        }
    }

    private static FetchEntry differingIn(int component) {
        IntUnaryOperator value = index -> index == component ? 1 : 0;
        return new FetchEntry(
                new TopicId(1, value.applyAsInt(0)),
                new TopicPartition("t", value.applyAsInt(1)),
                value.applyAsInt(2),
                value.applyAsInt(3),
                value.applyAsInt(4),
                value.applyAsInt(5),
                value.applyAsInt(6),
                value.applyAsInt(7),
                component == 8);
    }
}
