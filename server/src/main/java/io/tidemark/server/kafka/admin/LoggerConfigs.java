package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.SettingsChange;
import io.tidemark.server.settings.LogLevels;
import io.tidemark.wire.v1.AlterTopicRequest;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** The resource type BROKER_LOGGER of DescribeConfigs and IncrementalAlterConfigs (KIP-412). */
final class LoggerConfigs {
    private static final int LOGGER_SOURCE = 6;
    private static final int NO_TYPE = 0;

    private final int brokerId;

    LoggerConfigs(int brokerId) {
        this.brokerId = brokerId;
    }

    List<ConfigResult> describe(String broker, AdminJob job) {
        var loggers = job.settings(ResourceType.CLUSTER, (api, caller) -> api.describeLoggers(caller));
        requireThisBroker(broker);
        return loggers.stream()
                .map(each -> new ConfigResult(
                        each.key(), each.value(), false, LOGGER_SOURCE, false, List.of(), NO_TYPE, null))
                .toList();
    }

    void alter(AlterTopicRequest request, AdminJob job) {
        requireThisBroker(request.getName());
        if (request.getReplaceAll() || request.getAppendCount() + request.getSubtractCount() > 0) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST, "log levels are changed by SET and DELETE of IncrementalAlterConfigs");
        }
        if (request.getUnsetList().contains(LogLevels.ROOT)) {
            throw new Refusal(KafkaError.INVALID_REQUEST, "the level of root cannot be deleted; set another");
        }
        SettingsChange change =
                new SettingsChange(new TreeMap<>(request.getSetMap()), new TreeSet<>(request.getUnsetList()));
        var _ = job.settings(
                ResourceType.CLUSTER, (api, caller) -> api.alterLoggers(caller, change, request.getValidateOnly()));
    }

    private void requireThisBroker(String name) {
        if (!name.equals(Integer.toString(brokerId))) {
            throw new Refusal(
                    KafkaError.INVALID_REQUEST, "expected this broker's id, " + brokerId + ", not \"" + name + "\"");
        }
    }
}
