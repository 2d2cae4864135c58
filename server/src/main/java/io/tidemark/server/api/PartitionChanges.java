package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.quota.Throttle;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.DeleteTopicRequest;
import java.util.function.Supplier;

/**
 * Charges the partitions that a request creates or deletes to its caller's quota. It charges before each attempt, so that concurrent
 * requests see the debt, and refunds one that changed nothing.
 *
 * @param defaults of this broker's file
 */
public record PartitionChanges(Supplier<ClusterView> views, TopicDefaults defaults) {
    <Q, A extends Message> AdminOperation<Q, A> charging(AdminOperation<Q, A> operation, Throttle throttle) {
        return operation.withAttempt((request, timeout, answer) -> {
            int count = operation.validateOnly() ? 0 : count(request);
            if (count == 0) {
                return operation.attempt().send(request, timeout, answer);
            }
            throttle.changedPartitions(count);
            return operation.attempt().send(request, timeout, reply -> {
                if (changedNothing(reply)) {
                    throttle.changedPartitions(-count);
                }
                answer.accept(reply);
            });
        });
    }

    private static <A extends Message> boolean changedNothing(Forwarded<A> reply) {
        return reply instanceof Forwarded.Answered<A> answered
                ? AdminMapper.error(answered.message()) != ErrorCode.NONE
                : reply instanceof Forwarded.NotSent;
    }

    private int count(Object request) {
        if (request instanceof CreateTopicRequest create && !create.getValidateOnly()) {
            int given = Math.max(create.getPartitions(), create.getAssignmentCount());
            return given > 0
                    ? given
                    : LiveConfig.topicDefaults(defaults, views.get().policy()).partitions();
        } else if (request instanceof AddPartitionsRequest add && !add.getValidateOnly()) {
            return Math.max(0, Math.max(0, add.getTotal()) - partitionsOf(add.getName()));
        }
        return request instanceof DeleteTopicRequest delete ? partitionsOf(delete.getName()) : 0;
    }

    private int partitionsOf(String name) {
        TopicState topic = views.get().topics().get(name);
        return topic == null ? 0 : topic.partitions().size();
    }
}
