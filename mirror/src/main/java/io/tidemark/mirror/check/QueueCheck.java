package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.Resource;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ResourceResult;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a queue (a share group) leaves behind when it moves: all but its start offsets. */
record QueueCheck(Inspection inspection) {
    private static final int GROUP_RESOURCE = 32;
    private static final int DEFAULT_CONFIG = 5;
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    CompletableFuture<Void> run(int broker, List<String> queues) {
        if (queues.isEmpty()) {
            return CompletableFuture.allOf();
        }
        queues.forEach(this::explain);
        var request = new DescribeConfigsMessages.Request(
                queues.stream()
                        .map(queue -> new Resource(GROUP_RESOURCE, queue, null))
                        .toList(),
                false,
                false);
        return inspection.orUnknown(
                Area.GROUPS,
                "the settings of queues",
                inspection
                        .source()
                        .call(broker, DescribeConfigsMessages.API, request)
                        .thenAccept(response -> response.results().forEach(this::judge)));
    }

    private void explain(String queue) {
        if (!inspection.target().room().hasQueues()) {
            warn(
                    queue,
                    "queues (share groups) are not copied below storage format " + StorageFormat.QUEUES
                            + "; run: tidemark cluster upgrade-format");
        }
        warn(
                queue,
                "a queue (a share group) continues at or before its first unfinished record in each partition:"
                        + " finished records from there on are delivered again, and delivery counts begin anew");
    }

    private void judge(ResourceResult result) {
        String queue = result.resourceName();
        if (result.errorCode() != KafkaError.NONE) {
            String reason = result.errorCode() == KafkaError.GROUP_AUTHORIZATION_FAILED
                    ? "the link's user lacks DESCRIBE_CONFIGS on the group"
                    : "the source responds with " + result.errorCode();
            inspection
                    .findings()
                    .addGroup(
                            Verdict.UNKNOWN, Area.GROUPS, "a queue's settings, which are not copied: " + reason, queue);
            return;
        }
        result.configs().stream()
                .filter(each -> each.configSource() != DEFAULT_CONFIG)
                .filter(each -> each.name().startsWith("share.") || each.name().startsWith("errors.deadletterqueue."))
                .forEach(each -> judge(queue, each));
    }

    private void judge(String queue, ConfigResult setting) {
        String value = setting.value();
        if (value == null || value.isEmpty()) {
            return;
        }
        warn(
                queue,
                setting.name() + "=" + value
                        + " is not copied; set it with tidemark config set group before the queue moves");
        if (setting.name().equals(DEAD_LETTER_TOPIC) && inspection.scope().hasTopic(value)) {
            warn(
                    queue,
                    "its dead-letter topic is in the link's scope, so dead letters wait here until that is promoted");
        }
    }

    private void warn(String queue, String text) {
        inspection.findings().addGroup(Verdict.WARNING, Area.GROUPS, text, queue);
    }
}
