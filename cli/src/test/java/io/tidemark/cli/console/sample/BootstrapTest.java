package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.model.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BootstrapTest {
    private final Bootstrap one = new Bootstrap(brokers(1), Clusters.live(1, 2, 3));

    private static List<Endpoint> brokers(int... ids) {
        return IntStream.of(ids).mapToObj(id -> new Endpoint("broker", id)).toList();
    }

    @Test
    void shouldKeepTheGivenBrokersWhileTheyRespond() {
        assertThat(one.now(Clusters.live(1, 2, 3), Set.of())).isEqualTo(brokers(1));
        assertThat(one.now(Clusters.live(1, 3), Set.of(2))).isEqualTo(brokers(1));
    }

    @Test
    void shouldAvoidABrokerThatIsSilentDownOrReplaced() {
        assertThat(one.now(Clusters.live(1, 2, 3), Set.of(1))).isEqualTo(brokers(2, 3));
        assertThat(one.now(Clusters.live(2, 3), Set.of(1))).isEqualTo(brokers(2, 3));
        assertThat(one.now(Clusters.live(4, 5, 6, 7), Set.of())).isEqualTo(brokers(4, 5, 6));
    }

    @Test
    void shouldKeepAnAliasUntilABrokerIsLost() {
        Bootstrap alias = new Bootstrap(List.of(new Endpoint("alias", 1)), Clusters.live(1, 2));

        assertThat(alias.now(Clusters.live(1, 2, 3), Set.of())).isEqualTo(alias.given());
        assertThat(alias.now(Clusters.live(2), Set.of(1))).isEqualTo(brokers(2));
    }

    @Test
    void shouldKeepTheGivenBrokersIfNoneResponds() {
        assertThat(one.now(Clusters.live(1, 2, 3), Set.of(1, 2, 3))).isEqualTo(brokers(1));
    }
}
