package io.tidemark.cli.mirror;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Survey;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.Endpoint;
import io.tidemark.model.mirror.BrokerMirrors;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One command's requests.
 *
 * @param what cannot be done if one fails
 */
record MirrorSession(ClusterOptions cluster, Admin admin, String what) {
    /** Waits for a response. */
    <T> T answer(CompletableFuture<T> response) {
        return cluster.answer(what, response);
    }

    CommandFailure failure(int exitCode, String why, String next) {
        return new CommandFailure(exitCode, what + ": " + why, next);
    }

    /**
     * The link and the states of its partitions. Fails the command if there is no such link.
     *
     * @param link empty for all
     */
    BrokerMirrors describe(String link) {
        BrokerMirrors found = answer(admin.mirrors().describe(link));
        if (!link.isEmpty() && !found.links().containsKey(link)) {
            throw unknownLink();
        }
        return found;
    }

    /** Fails the command if there is no such link. */
    MirrorLink link(String name) {
        return Optional.ofNullable(describe(name).links().get(name)).orElseThrow(this::unknownLink);
    }

    private CommandFailure unknownLink() {
        return failure(ExitCode.FAILED, "there is no link of that name", "tidemark mirror status lists the links");
    }

    /** Asks all live brokers at once. */
    <T> Survey<T> survey(Function<Endpoint, CompletableFuture<T>> question) {
        return Survey.of(cluster, what, answer(admin.describeLiveBrokers()), question);
    }

    /** As {@link #describe}, with what each broker knows of the mirrors that it leads. */
    LinkSurvey status(String link) {
        BrokerMirrors agreed = describe(link);
        return LinkSurvey.of(agreed, survey(broker -> admin.mirrors().describeLocal(broker, link)));
    }
}
