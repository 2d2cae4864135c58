package io.tidemark.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class VersionsTest {
    @Test
    void shouldChangeBothWaysAtRestartsAndKeepABrokerOfEachVersion() {
        Versions versions = new Versions(3);

        assertThat(Stream.of(1, 2, 3).map(versions::startsOnSecond)).containsExactly(false, true, false);
        assertThat(versions.startsOnSecond(2)).as("the last of the second").isTrue();
        assertThat(versions.startsOnSecond(1)).isTrue();
        assertThat(versions.startsOnSecond(3)).as("the last of the first").isFalse();
        assertThat(versions.startsOnSecond(2)).isFalse();
    }
}
