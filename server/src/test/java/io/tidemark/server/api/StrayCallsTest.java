package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.StraysMapper;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StrayRemoval;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.ListStraysResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class StrayCallsTest {
    private static final TopicId ID = new TopicId(1, 2);
    private static final StrayReplica FIRST = stray("t", 0, StrayReplica.Kind.UNASSIGNED);
    private static final StrayReplica SECOND = stray("t", 1, StrayReplica.Kind.SUPERSEDED);

    private final Deque<Runnable> loop = new ArrayDeque<>();
    private final List<StrayReplica> removed = new ArrayList<>();
    private Optional<BrokerStrays> held = Optional.of(new BrokerStrays(7, 70, List.of(FIRST, SECOND)));
    private final StrayCalls calls = new StrayCalls(() -> held, removed::addAll, loop::add);

    @Test
    void shouldRemoveNothingThatTheControllerHasAssignedThoughNoPushSaidSo() {
        assertThat(remove(request(7, "t"), List.of(0))).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(removed).isEmpty();

        assertThat(remove(request(7, "t").addPartitions(1), List.of(0, 1))).isEqualTo(ErrorCode.NONE);
        assertThat(removed).containsExactly(SECOND);
    }

    @Test
    void shouldRemoveNothingInADryRunAtAnotherBrokerOrUnderAnotherName() {
        assertThat(remove(request(7, "t").setValidateOnly(true), List.of())).isEqualTo(ErrorCode.NONE);
        assertThat(remove(request(8, "t"), List.of())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(remove(request(7, "tt"), List.of())).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        held = Optional.empty();
        assertThat(remove(request(7, "t"), List.of())).isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
        assertThat(removed).isEmpty();
    }

    @Test
    void shouldListOnlyVisibleTopicsAndRefuseWhatIsTooMuch() {
        held = Optional.of(new BrokerStrays(7, 70, List.of(FIRST, stray("secret", 0, StrayReplica.Kind.SET_ASIDE))));
        List<ListStraysResponse> responses = new ArrayList<>();

        for (int call = 0; call <= StrayCalls.MAX_WAITING; call++) {
            calls.list("t"::equals, responses::add);
        }
        assertThat(responses).extracting(AdminMapper::error).containsExactly(ErrorCode.THROTTLED);
        loop.remove().run();

        assertThat(StraysMapper.fromWire(responses.get(1).getList()))
                .isEqualTo(new BrokerStrays(7, 70, List.of(FIRST)));
    }

    private static StrayReplica stray(String topic, int partition, StrayReplica.Kind kind) {
        return new StrayReplica(
                new TopicPartition(topic, partition), Optional.of(ID), kind, "/" + partition, 3, 4, 5, 6);
    }

    private static RemoveStraysRequest.Builder request(int brokerId, String topic) {
        return StraysMapper.toWire(new StrayRemoval(brokerId, topic, ID, new TreeSet<>()));
    }

    private ErrorCode remove(RemoveStraysRequest.Builder request, List<Integer> assigned) {
        List<ErrorCode> errors = new ArrayList<>();
        calls.remove(request.build(), assigned, response -> errors.add(AdminMapper.error(response)));
        loop.remove().run();
        return errors.get(0);
    }
}
