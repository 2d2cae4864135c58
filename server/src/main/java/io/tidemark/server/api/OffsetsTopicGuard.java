package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.AdoptTopicRequest;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.DeleteTopicRequest;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the admin requests of clients, super users too, that would damage the offsets topic. {@link ProduceApi} refuses writes, and a
 * leader trims no topic that is only compacted.
 */
public final class OffsetsTopicGuard implements AdminRoute {
    private static final String POLICY = "cleanup.policy";

    private final AdminRoute route;
    private final Supplier<ClusterView> view;

    public OffsetsTopicGuard(AdminRoute route, Supplier<ClusterView> view) {
        this.route = route;
        this.view = view;
    }

    @Override
    public <Q, A extends Message> void forward(
            ControllerCall<Q, A> call, Q request, Duration timeout, Consumer<Forwarded<A>> answer) {
        String reason = refusal(request, view.get().topics().get(TopicNames.OFFSETS));
        if (reason == null) {
            route.forward(call, request, timeout, answer);
        } else {
            answer.accept(new Forwarded.Answered<>(call.refusal(
                    ErrorCode.POLICY_VIOLATION, "topic " + TopicNames.OFFSETS + " is internal: " + reason)));
        }
    }

    private static @Nullable String refusal(Object request, @Nullable TopicState existing) {
        if (request instanceof CreateTopicRequest create && TopicNames.isInternal(create.getName())) {
            return "the brokers create it when a consumer group first needs it";
        } else if (existing != null && !isCompacted(existing.configs())) {
            // The first release lets users create an ordinary topic of this name. They must be able to delete it.
            return null;
        } else if (request instanceof DeleteTopicRequest delete && TopicNames.isInternal(delete.getName())) {
            return "it stores the offsets of all consumer groups";
        } else if (request instanceof AddPartitionsRequest add && TopicNames.isInternal(add.getName())) {
            return "its number of partitions determines where each group is stored";
        }
        boolean endsCompaction = request instanceof AlterTopicRequest alter
                ? TopicNames.isInternal(alter.getName()) && !keepsCompaction(alter)
                : request instanceof AdoptTopicRequest adopt
                        && TopicNames.isInternal(adopt.getName())
                        && existing == null
                        && !isCompacted(adopt.getConfigsMap());
        return endsCompaction ? "it must have " + POLICY + "=compact" : null;
    }

    private static boolean keepsCompaction(AlterTopicRequest request) {
        boolean isSet = request.getReplaceAll() || request.containsSet(POLICY);
        return (!isSet || isCompacted(request.getSetMap()))
                && (!request.containsAppend(POLICY) || isCompacted(request.getAppendMap()))
                && !request.getSubtractOrDefault(POLICY, "").contains("compact")
                && !request.getUnsetList().contains(POLICY);
    }

    private static boolean isCompacted(Map<String, String> configs) {
        return configs.getOrDefault(POLICY, "").trim().equals("compact");
    }
}
