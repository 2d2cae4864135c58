package io.tidemark.model;

import static io.tidemark.model.QuotaEntity.Part.ABSENT;
import static io.tidemark.model.QuotaEntity.Part.DEFAULT;
import static io.tidemark.model.QuotaEntity.Part.named;
import static io.tidemark.model.QuotaKey.CONNECTION_CREATION_RATE;
import static io.tidemark.model.QuotaKey.CONSUMER_BYTE_RATE;
import static io.tidemark.model.QuotaKey.PRODUCER_BYTE_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QuotaTableTest {
    private static final List<QuotaEntity> BY_PRECEDENCE = List.of(
            QuotaEntity.ofClient(named("ann"), named("app")),
            QuotaEntity.ofClient(named("ann"), DEFAULT),
            QuotaEntity.ofClient(named("ann"), ABSENT),
            QuotaEntity.ofClient(DEFAULT, named("app")),
            QuotaEntity.ofClient(DEFAULT, DEFAULT),
            QuotaEntity.ofClient(DEFAULT, ABSENT),
            QuotaEntity.ofClient(ABSENT, named("app")),
            QuotaEntity.ofClient(ABSENT, DEFAULT));

    @Test
    void shouldFollowKafkasPrecedence() {
        for (int first = 0; first < BY_PRECEDENCE.size(); first++) {
            QuotaTable table = new QuotaTable(BY_PRECEDENCE.subList(first, BY_PRECEDENCE.size()).stream()
                    .map(entity -> new ClientQuota(entity, Map.of(PRODUCER_BYTE_RATE, 1.0)))
                    .toList());

            assertThat(table.ofClient(PRODUCER_BYTE_RATE, "ann", "app"))
                    .contains(new QuotaTable.Match(BY_PRECEDENCE.get(first), 1));
        }
    }

    @Test
    void shouldDecideEachKeyByItself() {
        QuotaTable table = new QuotaTable(List.of(
                new ClientQuota(BY_PRECEDENCE.get(0), Map.of(PRODUCER_BYTE_RATE, 1.0)),
                new ClientQuota(BY_PRECEDENCE.get(7), Map.of(CONSUMER_BYTE_RATE, 2.0))));

        assertThat(table.ofClient(CONSUMER_BYTE_RATE, "ann", "app").map(QuotaTable.Match::value))
                .contains(2.0);
        assertThat(table.ofClient(PRODUCER_BYTE_RATE, "ann", "other")).isEmpty();
    }

    @Test
    void shouldPreferAnAddressToTheDefault() {
        QuotaTable table = new QuotaTable(List.of(
                new ClientQuota(QuotaEntity.ofIp(named("10.0.0.1")), Map.of(CONNECTION_CREATION_RATE, 1.0)),
                new ClientQuota(QuotaEntity.ofIp(DEFAULT), Map.of(CONNECTION_CREATION_RATE, 2.0))));

        assertThat(table.ofAddress("10.0.0.1").map(QuotaTable.Match::value)).contains(1.0);
        assertThat(table.ofAddress("10.0.0.2").map(QuotaTable.Match::value)).contains(2.0);
    }
}
