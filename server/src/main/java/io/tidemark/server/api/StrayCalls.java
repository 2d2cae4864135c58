package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.mapping.StraysMapper;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StrayRemoval;
import io.tidemark.model.StrayReplica;
import io.tidemark.wire.v1.ListStraysResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import io.tidemark.wire.v1.RemoveStraysResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Lists and removes this broker's stray replicas. Both run on the loop that applies the controller's pushes, so no push can assign
 * a replica between the check that it is stray and its deletion.
 */
public final class StrayCalls {
    /** Calls that wait for the loop; those beyond are refused, so that they cannot hold up pushes. */
    static final int MAX_WAITING = 16;

    private static final String NOT_KNOWN = "this broker has not received its assignments from a controller yet";

    private final Supplier<Optional<BrokerStrays>> strays;
    private final Consumer<List<StrayReplica>> remover;
    private final Executor pushLoop;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    /**
     * @param strays empty before the first full push
     * @param pushLoop where both are called
     */
    public StrayCalls(
            Supplier<Optional<BrokerStrays>> strays, Consumer<List<StrayReplica>> remover, Executor pushLoop) {
        this.strays = strays;
        this.remover = remover;
        this.pushLoop = pushLoop;
    }

    /** @param visible whether the caller may see a topic */
    void list(Predicate<String> visible, Consumer<ListStraysResponse> answer) {
        onLoop(
                AdminRequest.LIST_STRAYS,
                answer,
                held -> ListStraysResponse.newBuilder()
                        .setList(StraysMapper.toWire(held.only(
                                stray -> visible.test(stray.partition().topic()))))
                        .build());
    }

    /**
     * Removes what a well-formed request selects, all or nothing.
     *
     * @param assigned the partitions that the controller assigns to this broker, which may not have been pushed yet
     */
    void remove(RemoveStraysRequest request, List<Integer> assigned, Consumer<RemoveStraysResponse> answer) {
        onLoop(AdminRequest.REMOVE_STRAYS, answer, held -> remove(request, new TreeSet<>(assigned), held));
    }

    private RemoveStraysResponse remove(RemoveStraysRequest request, Set<Integer> assigned, BrokerStrays held) {
        StrayRemoval removal = StraysMapper.fromWire(request);
        if (removal.brokerId() != held.brokerId()) {
            return refused(
                    ErrorCode.INVALID_REQUEST,
                    "this is broker " + held.brokerId() + ", not broker " + removal.brokerId());
        }
        List<StrayReplica> chosen = held.only(removal::selects).strays();
        if (chosen.isEmpty()) {
            return refused(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "broker " + held.brokerId() + " has no such stray replica of the topic with id "
                            + removal.topicId());
        }
        for (StrayReplica stray : chosen) {
            if (stray.kind() != StrayReplica.Kind.SUPERSEDED
                    && assigned.contains(stray.partition().partition())) {
                return refused(
                        ErrorCode.POLICY_VIOLATION,
                        "the controller has assigned " + stray.partition() + " to broker " + held.brokerId());
            }
        }
        if (!request.getValidateOnly()) {
            remover.accept(chosen);
        }
        return RemoveStraysResponse.newBuilder()
                .addAllRemoved(chosen.stream().map(StraysMapper::toWire).toList())
                .build();
    }

    private static RemoveStraysResponse refused(ErrorCode error, String message) {
        return AdminRequest.REMOVE_STRAYS.error(error, message);
    }

    private <A extends Message> void onLoop(
            AdminRequest<?, A> kind, Consumer<A> answer, Function<BrokerStrays, A> work) {
        if (!waiting.tryAcquire()) {
            answer.accept(kind.error(ErrorCode.THROTTLED, MAX_WAITING + " requests of this kind are already queued"));
            return;
        }
        pushLoop.execute(() -> {
            waiting.release();
            answer.accept(
                    strays.get().map(work).orElseGet(() -> kind.error(ErrorCode.BROKER_NOT_AVAILABLE, NOT_KNOWN)));
        });
    }
}
