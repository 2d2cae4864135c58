package io.tidemark.cli.console.site;

import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Reply;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.client.net.Metadata;
import java.net.HttpURLConnection;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a request by its route, and puts the page or the failure into the layout. Thread-safe. */
public final class Site {
    private static final Logger LOG = LoggerFactory.getLogger(Site.class);

    private final Context context;
    private final String name;
    private final String clusterId;

    private record Layout(
            String title,
            String clusterName,
            List<Entry> navigation,
            Status connection,
            boolean allowsChanges,
            String outages,
            List<Notice> notices,
            Object content) {}

    private record Entry(String label, String icon, Link link, boolean isCurrent) {}

    private record Failure(String title, String message, String next) {}

    /**
     * @param name of the cluster, for people
     * @param clusterId the only cluster that is shown or changed
     */
    public Site(Context context, String name, String clusterId) {
        this.context = context;
        this.name = name;
        this.clusterId = clusterId;
    }

    public Response serve(Request request) {
        try {
            if (request.method() == Request.Method.POST) {
                requireSameCluster();
            }
            Reply reply = context.routes().serve(request).orElse(null);
            if (reply instanceof Page page) {
                requireSameCluster();
                Object content = Templates.nested(page.template(), page.model());
                return Response.html(
                        HttpURLConnection.HTTP_OK, layout(page.section(), page.title(), content, page.basis()));
            }
            return reply instanceof Response response
                    ? response
                    : failure(HttpURLConnection.HTTP_NOT_FOUND, new Failure("Not found", "there is no such page", ""));
        } catch (CommandFailure e) {
            return failure(e);
        } catch (RuntimeException e) {
            LOG.error("cannot serve /{}", request.path(), e);
            return failure(
                    HttpURLConnection.HTTP_INTERNAL_ERROR,
                    new Failure(
                            "The console has failed", e.toString(), "report it, with the console's standard error"));
        }
    }

    private void requireSameCluster() {
        String now = context.watch().live().find().map(Metadata::clusterId).orElse(clusterId);
        if (!now.equals(clusterId)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "the console was started for cluster " + clusterId + ", but the brokers are now those of " + now,
                    "start the console again");
        }
    }

    private Response failure(CommandFailure cause) {
        String message = String.valueOf(cause.getMessage());
        return switch (cause.exitCode()) {
            case ExitCode.USAGE ->
                failure(HttpURLConnection.HTTP_BAD_REQUEST, new Failure("Invalid request", message, cause.next()));
            case ExitCode.REFUSED ->
                failure(HttpURLConnection.HTTP_FORBIDDEN, new Failure("Refused", message, cause.next()));
            default -> failure(HttpURLConnection.HTTP_BAD_GATEWAY, new Failure("Failed", message, cause.next()));
        };
    }

    private Response failure(int status, Failure failure) {
        return Response.html(status, layout(null, failure.title, Templates.nested("failure", failure), List.of()));
    }

    private String layout(@Nullable Section current, String title, Object content, List<Sample<?>> basis) {
        Sample<Metadata> live = context.watch().live();
        long nowMs = context.sampling().clock().wallMs();
        List<Entry> navigation = Arrays.stream(Section.values())
                .map(each -> new Entry(each.label(), Output.word(each), each.link(), each == current))
                .toList();
        return Templates.render(
                "layout",
                new Layout(
                        title,
                        name,
                        navigation,
                        ClusterWatch.isUnreachable(live, nowMs) ? Status.bad("Unreachable") : Status.good("Connected"),
                        context.changes().areAllowed(),
                        Notice.headline(Outage.of(context.watch()).values()),
                        Notice.of(live, basis, nowMs),
                        content));
    }
}
