package io.tidemark.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.mirror.MirrorLink.Scope;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LinkScopeTest {
    private final LinkScope all = LinkScope.of(Scope.of(".*"));

    @Test
    void shouldMatchWholeNamesAndLetExclusionsPrevail() {
        LinkScope scope = LinkScope.of(new Scope(
                List.of("orders.*", "stock"),
                List.of(".*-tmp"),
                List.of("billing"),
                true,
                new TreeMap<>(),
                0,
                new TreeMap<>()));

        assertThat(List.of("orders", "orders-eu", "orders-tmp", "stock", "stocks", "my-orders"))
                .filteredOn(scope::hasTopic)
                .containsExactly("orders", "orders-eu", "stock");
        assertThat(List.of("billing", "billing2")).filteredOn(scope::hasGroup).containsExactly("billing");
    }

    @Test
    void shouldLeaveOutTheStateOfBrokersAndOfTheirTools() {
        assertThat(List.of(
                        "__consumer_offsets",
                        "__transaction_state",
                        "__share_group_state",
                        "__remote_log_metadata",
                        "mm2-offset-syncs.dr.internal",
                        "dr.checkpoints.internal",
                        "_confluent-metrics",
                        "_confluent_balancer_api_state",
                        ".."))
                .noneMatch(all::hasTopic);
    }

    @Test
    void shouldKeepTheTopicsOfApplicationsWhateverTheyAreCalled() {
        assertThat(List.of(
                        "_schemas",
                        "connect-offsets",
                        "app-counts-changelog",
                        "_confluent-ksql-default__command_topic",
                        "__debezium-heartbeat.shop",
                        "heartbeats",
                        "orders.internal"))
                .allMatch(all::hasTopic);
    }

    @Test
    void shouldNameAPatternThatItRefuses() {
        assertThatThrownBy(() -> LinkScope.of(Scope.of("orders(")))
                .hasMessageStartingWith("\"orders(\": the pattern is not valid RE2 syntax");
        assertThatThrownBy(() -> LinkScope.of(Scope.of("((a{999}){999}){999}"))).hasMessageContaining("too complex");
    }
}
