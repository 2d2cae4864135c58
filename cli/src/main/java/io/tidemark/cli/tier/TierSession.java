package io.tidemark.cli.tier;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Survey;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.tier.StoredTopic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One command's requests.
 *
 * @param what cannot be done if one fails
 */
record TierSession(ClusterOptions cluster, Admin admin, String what) {
    /** The value of {@code --topic-id}. */
    static Optional<TopicId> topicId(@Nullable String text) {
        try {
            return Optional.ofNullable(text).map(TopicId::parse);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--topic-id must be 32 hexadecimal digits, not \"" + text + "\"",
                    "tidemark tier list");
        }
    }

    /** Waits for a response. The usual advice for a storage error is about disks. */
    <T> T answer(CompletableFuture<T> response) {
        try {
            return cluster.answer(what, response);
        } catch (CommandFailure e) {
            if (e.getCause() instanceof TidemarkException cause && cause.error() == ErrorCode.KAFKA_STORAGE_ERROR) {
                throw failure(ExitCode.FAILED, String.valueOf(cause.getMessage()), "tidemark tier status");
            }
            throw e;
        }
    }

    CommandFailure failure(int exitCode, String why, String next) {
        return new CommandFailure(exitCode, what + ": " + why, next);
    }

    /** Asks all live brokers at once. A denial fails the command. */
    <T> Survey<T> survey(Metadata metadata, Function<Endpoint, CompletableFuture<T>> question) {
        return Survey.of(cluster, what, metadata, question);
    }

    /**
     * The one topic in the bucket with that name, or that id.
     *
     * @param name may be empty if there is an id
     */
    StoredTopic find(String name, Optional<TopicId> id) {
        if (id.isPresent()) {
            StoredTopic topic = answer(admin.tiers().find(id.get()))
                    .orElseThrow(() -> notFound("the bucket has no topic with id " + id.get()));
            if (!name.isEmpty() && !topic.name().isEmpty() && !topic.name().equals(name)) {
                throw notFound("the topic with id " + id.get() + " is named " + topic.name());
            }
            return topic;
        }
        List<StoredTopic> topics = answer(admin.tiers().list(name));
        if (topics.isEmpty()) {
            throw notFound(
                    "the bucket has no topic of that name; deleting a topic, or disabling its tiering, purges it");
        }
        if (topics.size() > 1) {
            throw failure(
                    ExitCode.FAILED,
                    topics.size() + " topics in the bucket have that name: "
                            + topics.stream().map(each -> each.id().toString()).collect(Collectors.joining(", ")),
                    "compare them with tidemark tier list " + name + ", and choose one with --topic-id");
        }
        return topics.getFirst();
    }

    private CommandFailure notFound(String why) {
        return failure(ExitCode.FAILED, why, "tidemark tier list shows what the bucket holds");
    }
}
