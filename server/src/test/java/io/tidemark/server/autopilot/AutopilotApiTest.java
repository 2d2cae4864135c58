package io.tidemark.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.reassign.Plan;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.internal.AutopilotMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.Responder;
import io.tidemark.wire.v1.AutopilotObstacle;
import io.tidemark.wire.v1.DescribeAutopilotRequest;
import io.tidemark.wire.v1.DescribeAutopilotResponse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AutopilotApiTest {
    private final List<Acl> acls = new ArrayList<>();
    private final Caller eve = Caller.of(new Principal("eve"), () -> new AclPolicy(true, List.of(), acls), why -> {});

    @Test
    void shouldNameOnlyTheTopicsThatTheCallerMayDescribe() throws NotAuthorizedException {
        DutiesBench bench = new DutiesBench();
        bench.want(Duty.REBUILD, 0);
        bench.problems.put(
                Duty.REBUILD,
                List.of(new Plan.Problem(new TopicPartition("open", 1), "a"), new Plan.Problem(DutiesBench.t(1), "b")));
        bench.refused.add(Duty.REBUILD);
        bench.rounds(Duties.MAX_REFUSALS);
        AutopilotStatus all = new AutopilotStatus(
                Mode.ON, 1, List.of(), List.of(bench.status(Duty.REBUILD)), List.of(), bench.duties.plan(), List.of());
        AutopilotApi api = new AutopilotApi(() -> Optional.of(all));
        acls.add(new Acl(Acl.Permission.ALLOW, "eve", Access.toTopic(Access.Operation.DESCRIBE, "open")));
        assertThatThrownBy(() -> describe(api, eve, true)).isInstanceOf(NotAuthorizedException.class);

        acls.add(new Acl(Acl.Permission.ALLOW, "eve", Access.toCluster(Access.Operation.DESCRIBE)));
        acls.add(new Acl(Acl.Permission.DENY, "eve", Access.toTopic(Access.Operation.DESCRIBE, "t")));

        assertThat(describe(api, eve, true).getDuties(0).getObstaclesList())
                .extracting(AutopilotObstacle::getText)
                .containsExactly("open/1: a");
        assertThat(describe(api, eve, true).getPlanList()).isEmpty();
        assertThat(AutopilotMapper.fromWire(describe(api, Caller.ANONYMOUS, true)))
                .isEqualTo(all);
        assertThat(describe(api, Caller.ANONYMOUS, false).getPlanList()).isEmpty();
    }

    @Test
    void shouldSendTheCallerToTheController() throws NotAuthorizedException {
        assertThat(AdminMapper.error(describe(new AutopilotApi(Optional::empty), Caller.ANONYMOUS, false)))
                .isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    @SuppressWarnings("unchecked")
    private DescribeAutopilotResponse describe(AutopilotApi api, Caller caller, boolean withPlan)
            throws NotAuthorizedException {
        List<Object> responses = new ArrayList<>();
        Object responder = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Responder.class},
                (self, method, arguments) -> responses.add(arguments[0]));
        api.describe(
                caller,
                DescribeAutopilotRequest.newBuilder().setWithPlan(withPlan).build(),
                (Responder<DescribeAutopilotResponse>) responder);
        return (DescribeAutopilotResponse) responses.get(0);
    }
}
