package io.tidemark.server.kafka.quotas;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AlterClientQuotasMessages;
import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.QuotaChange;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import io.tidemark.server.kafka.common.RecordingExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What {@code DifferentialIT} cannot compare with Kafka. */
final class QuotaRoutesTest {
    private static final AclPolicy POLICY = new AclPolicy(
            true,
            List.of(),
            List.of(
                    new Acl(Acl.Permission.ALLOW, "editor", Access.toCluster(Access.Operation.ALTER_CONFIGS)),
                    new Acl(Acl.Permission.ALLOW, "reader", Access.toCluster(Access.Operation.DESCRIBE_CONFIGS))));

    private final List<ClientQuota> stored = new ArrayList<>();
    private final List<String> audited = new ArrayList<>();
    private ErrorCode failure = ErrorCode.NONE;
    private final QuotaApi api = new QuotaApi(
            new QuotaApi.Store() {
                @Override
                public List<ClientQuota> quotas() {
                    return stored;
                }

                @Override
                public void alter(List<QuotaChange> changes, boolean validateOnly, Consumer<QuotaStore.Outcome> done) {
                    ClientQuota before = new ClientQuota(changes.get(0).entity(), Map.of());
                    stored.add(changes.get(0).applyTo(before));
                    done.accept(new QuotaStore.Outcome(failure, "", List.of(before)));
                }
            },
            List::of);

    @Test
    void shouldSpellAnAddressAsTheRequestDoes() {
        assertThat(alter("editor", "2001:DB8::7").entity().get(0).entityName()).isEqualTo("2001:DB8::7");

        assertThat(describe(0, "2001:db8:0::7")).containsExactly("2001:db8:0::7");
        assertThat(describe(2, null)).containsExactly("2001:db8:0:0:0:0:0:7");
    }

    @Test
    void shouldReportAMissingRightBeforeAnInvalidEntity() {
        assertThat(alter("reader", "no address").errorCode()).isEqualTo(KafkaError.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(alter("editor", "no address").errorCode()).isEqualTo(KafkaError.INVALID_REQUEST);
        assertThat(stored).isEmpty();
    }

    @Test
    void shouldReportAnUnknownOutcomeAsATimeout() {
        failure = ErrorCode.REQUEST_TIMED_OUT;

        assertThat(alter("editor", "192.0.2.7").errorCode()).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
    }

    @Test
    void shouldAuditAChangeAndOneThatMayHaveBeenMade() {
        alter("editor", "192.0.2.7");
        failure = ErrorCode.REQUEST_TIMED_OUT;
        alter("editor", "192.0.2.8");

        assertThat(audited)
                .containsExactly(
                        "DONE quota:ip=192.0.2.7 {set={connection_creation_rate=5.0}, removed=[], previous={}}",
                        "UNKNOWN quota:ip=192.0.2.8 {set={connection_creation_rate=5.0}, removed=[]}");
    }

    private AlterClientQuotasMessages.Result alter(String user, String address) {
        var entry = new AlterClientQuotasMessages.Entry(
                List.of(new AlterClientQuotasMessages.Entity("ip", address)),
                List.of(new AlterClientQuotasMessages.Op("connection_creation_rate", 5, false)));
        RecordingExchange<AlterClientQuotasMessages.Response> exchange = exchange(user);
        new AlterQuotasHandler(api).handle(new AlterClientQuotasMessages.Request(List.of(entry), false), exchange);
        return exchange.response().entries().get(0);
    }

    private List<String> describe(int matchType, String address) {
        var filter = List.of(new DescribeClientQuotasMessages.Component("ip", matchType, address));
        RecordingExchange<DescribeClientQuotasMessages.Response> exchange = exchange("reader");
        new DescribeQuotasHandler(api).handle(new DescribeClientQuotasMessages.Request(filter, true), exchange);
        return exchange.response().entries().stream()
                .map(entry -> entry.entity().get(0).entityName())
                .toList();
    }

    private <R> RecordingExchange<R> exchange(String user) {
        AuditSink sink = (event, details) -> audited.add(event.outcome() + " " + event.resource() + " " + details);
        Caller caller = Caller.of(new Principal(user), () -> POLICY, why -> {});
        return new RecordingExchange<>(1, caller.calling("api", Auditor.of(sink, "kafka")));
    }
}
