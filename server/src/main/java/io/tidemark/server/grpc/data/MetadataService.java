package io.tidemark.server.grpc.data;

import io.grpc.stub.StreamObserver;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FileComparisons;
import io.tidemark.server.api.RequestMeter;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.Errors;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryAnswer;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.wire.v1.DescribeConfigsRequest;
import io.tidemark.wire.v1.DescribeConfigsResponse;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import java.util.List;
import java.util.Map;

/** Tells clients who leads what and which settings hold, from what the controller last told this broker. */
public final class MetadataService extends MetadataServiceGrpc.MetadataServiceImplBase {
    private final MetadataCache cache;
    private final String clusterId;
    private final int brokerId;
    private final Map<String, String> file;
    private final FileComparisons comparisons;
    private final RequestMeter meter;
    private final RequestMeters meters;

    /** @param file the settings that this broker was started with */
    public MetadataService(
            MetadataCache cache,
            String clusterId,
            int brokerId,
            Map<String, String> file,
            FileComparisons comparisons,
            StreamContext context) {
        this.cache = cache;
        this.clusterId = clusterId;
        this.brokerId = brokerId;
        this.file = file;
        this.comparisons = comparisons;
        this.meters = context.meters();
        this.meter = context.meters().of("Metadata");
    }

    @Override
    public void metadata(MetadataRequest request, StreamObserver<MetadataResponse> observer) {
        UnaryAnswer<MetadataResponse> answer = new UnaryAnswer<>(observer, meter);
        MetadataResponse response = MetadataMapper.toWire(cache.view(), request, Caller.current())
                .setClusterId(clusterId)
                .setAnsweredBy(brokerId)
                .build();
        answer.answer(response, ErrorCode.NONE);
    }

    @Override
    public void describeConfigs(DescribeConfigsRequest request, StreamObserver<DescribeConfigsResponse> observer) {
        UnaryAnswer<DescribeConfigsResponse> answer = new UnaryAnswer<>(observer, meters.of("DescribeConfigs"));
        if (!request.getPendingRestart()) {
            DescribeConfigsResponse response = configs(cache.view(), request.getTopic());
            answer.answer(response, AdminMapper.error(response));
        } else if (request.getTopic().isEmpty()) {
            comparisons.compare(file, answer);
        } else {
            // Who names a topic was only checked for that topic, and may have no right to the broker's settings.
            answer.answer(
                    refusal(ErrorCode.INVALID_REQUEST, "no setting of a topic waits for a restart"),
                    ErrorCode.INVALID_REQUEST);
        }
    }

    private DescribeConfigsResponse configs(ClusterView view, String name) {
        if (view.controllerId() < 0) {
            return refusal(ErrorCode.BROKER_NOT_AVAILABLE, "the broker does not know the cluster yet");
        }
        List<ConfigEntry> own = LiveConfig.ofBroker(brokerId, file, view.policy());
        if (name.isEmpty()) {
            return BrokersMapper.entriesToWire(own);
        }
        TopicState topic = view.topics().get(name);
        return topic == null
                ? refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no topic " + name)
                : BrokersMapper.entriesToWire(LiveConfig.ofTopic(topic.configs(), own));
    }

    private static DescribeConfigsResponse refusal(ErrorCode error, String message) {
        return AdminMapper.refusal(MetadataServiceGrpc.getDescribeConfigsMethod(), error, Errors.brief(message));
    }
}
