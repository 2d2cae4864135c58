package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The builders are checked against their records' components, so a new component that a builder lacks fails here. */
final class BuildersTest {
    // Fails if: PartitionState.Builder does not copy a field, or a method of it sets another field
    @Test
    void shouldChangeOnlyTheNamedFieldOfAPartitionState() throws ReflectiveOperationException {
        assertEachFieldIsSetAlone(state(100), state(200));
    }

    // Fails if: BrokerRegistration.Builder does not copy a field, or a method of it sets another field
    @Test
    void shouldChangeOnlyTheNamedFieldOfARegistration() throws ReflectiveOperationException {
        assertEachFieldIsSetAlone(registration(100, true), registration(200, false));
    }

    private static void assertEachFieldIsSetAlone(Record base, Record other) throws ReflectiveOperationException {
        RecordComponent[] fields = base.getClass().getRecordComponents();
        for (RecordComponent changed : fields) {
            Object value = changed.getAccessor().invoke(other);
            assertThat(value).isNotEqualTo(changed.getAccessor().invoke(base));

            Object builder = base.getClass().getMethod("toBuilder").invoke(base);
            builder.getClass().getMethod(changed.getName(), changed.getType()).invoke(builder, value);
            Object built = builder.getClass().getMethod("build").invoke(builder);

            for (RecordComponent field : fields) {
                assertThat(field.getAccessor().invoke(built))
                        .as("%s after setting %s", field.getName(), changed.getName())
                        .isEqualTo(field.getAccessor().invoke(field == changed ? other : base));
            }
        }
    }

    private static PartitionState state(int n) {
        return new PartitionState(
                new TopicId(n, n),
                new TopicPartition("t", n),
                n + 1,
                n + 2,
                n + 3,
                List.of(n + 4),
                List.of(new Member(n + 5, 1)),
                List.of(new Member(n + 6, 1)),
                n + 7,
                n + 8,
                new Movement(List.of(n + 4), List.of(), n, List.of()),
                new TierState(n, n),
                MirrorState.copying("link", new UUID(n, n), n));
    }

    private static BrokerRegistration registration(int n, boolean hasStore) {
        return new BrokerRegistration(
                n,
                n + 1,
                n + 2,
                new Endpoint("client", n),
                new Endpoint("peer", n),
                new Endpoint("http", n),
                "rack-" + n,
                List.of("directory-" + n),
                n + 3,
                new BrokerCapacity(n, false),
                Optional.of(new Endpoint("kafka", n)),
                n + 4,
                Map.of("NAMED", new Endpoint("named", n)),
                hasStore,
                "1.0." + n);
    }
}
