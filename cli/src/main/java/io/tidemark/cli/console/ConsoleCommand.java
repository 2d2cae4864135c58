package io.tidemark.cli.console;

import com.google.gson.JsonObject;
import io.tidemark.cli.console.access.AccessPages;
import io.tidemark.cli.console.autopilot.AutopilotPage;
import io.tidemark.cli.console.change.Changes;
import io.tidemark.cli.console.change.CommandRunner;
import io.tidemark.cli.console.clients.ClientPage;
import io.tidemark.cli.console.cluster.ClusterPage;
import io.tidemark.cli.console.groups.GroupPages;
import io.tidemark.cli.console.mirrors.MirrorPage;
import io.tidemark.cli.console.moves.MovePages;
import io.tidemark.cli.console.records.RecordPages;
import io.tidemark.cli.console.sample.Bootstrap;
import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Sampling;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.site.Site;
import io.tidemark.cli.console.topics.TopicPages;
import io.tidemark.cli.console.transactions.TransactionPage;
import io.tidemark.cli.console.web.Assets;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.console.web.WebServer;
import io.tidemark.cli.profile.ProfileOptions;
import io.tidemark.cli.serde.SchemaOptions;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.CommandLines;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Terminals;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.Endpoint;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.SystemClock;
import io.tidemark.runtime.SystemRandomness;
import java.io.IOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tidemark console}. */
@Command(
        name = "console",
        description = {
            "Serve a web console on this machine.",
            "It shows what your credentials may see, and runs until it is interrupted.",
            "Its address contains a random token: whoever has it acts with your rights."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark console",
            "  tidemark console --profile prod --port 8080",
            "  tidemark console -b 127.0.0.1:9092 --allow-changes"
        })
public final class ConsoleCommand implements Callable<Integer> {
    private static final int MAX_PORT = 65_535;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private SchemaOptions schemas = new SchemaOptions();

    @Option(names = "--port", paramLabel = "PORT", description = "port on 127.0.0.1; default: any free one")
    private int port;

    @Option(
            names = "--allow-changes",
            description = "let pages change the cluster, each time after a dry run; default: change nothing")
    private boolean allowsChanges;

    @Override
    public Integer call() {
        if (port < 0 || port > MAX_PORT) {
            throw new CommandFailure(ExitCode.USAGE, "--port must be from 0 to " + MAX_PORT + ", not " + port);
        }
        Terminals.disown();
        Serdes serdes = schemas.open();
        return cluster.talk(admin -> serve(admin, serdes));
    }

    private int serve(Admin admin, Serdes serdes) {
        Metadata first = cluster.answer("cannot describe the cluster", admin.describeLiveBrokers());
        ProfileOptions.Connection connection = ProfileOptions.connection(spec);
        try (Sampling sampling = new Sampling(new SystemClock(), joined(cluster.bootstrap()))) {
            Context context = context(admin, first, sampling, connection.options());
            addSections(context, serdes);
            String name =
                    connection.profile().orElse(cluster.bootstrap().getFirst().toString());
            listen(new Site(context, name, first.clusterId()));
        }
        return ExitCode.INTERRUPTED;
    }

    private Context context(Admin admin, Metadata first, Sampling sampling, Map<String, String> connection) {
        Routes routes = new Routes();
        ClusterWatch watch = new ClusterWatch(admin, first, cluster.timeout(), sampling);
        Bootstrap bootstrap = new Bootstrap(cluster.bootstrap(), first);
        CommandRunner commands = new CommandRunner((CommandLines) spec.root().userObject(), () -> {
            Map<String, String> options = new LinkedHashMap<>(connection);
            options.put("--bootstrap", joined(bootstrap.now(watch)));
            return options;
        });
        TopicLookup topics = new TopicLookup(cluster, "cannot check the topic");
        return new Context(
                cluster,
                bootstrap,
                admin,
                sampling,
                watch,
                routes,
                commands,
                new Changes(
                        allowsChanges,
                        commands,
                        name -> topics.find(admin, name).topicId(),
                        sampling.clock(),
                        routes,
                        sampling::refresh));
    }

    private static String joined(List<Endpoint> brokers) {
        return brokers.stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }

    private void addSections(Context context, Serdes serdes) {
        Assets.addTo(context.routes());
        ClusterPage.addTo(context);
        TopicPages.addTo(context);
        RecordPages.addTo(context, schemas, serdes);
        GroupPages.addTo(context);
        TransactionPage.addTo(context);
        MirrorPage.addTo(context);
        ClientPage.addTo(context);
        AccessPages.addTo(context);
        MovePages.addTo(context);
        AutopilotPage.addTo(context);
    }

    /** Until the thread is interrupted. */
    private void listen(Site site) {
        try (WebServer server = WebServer.start(port, token(new SystemRandomness()), site::serve)) {
            JsonObject json = new JsonObject();
            json.addProperty("url", server.url());
            json.addProperty("allowChanges", allowsChanges);
            Output out = output.output();
            out.sentence(json, server.url(), server.url());
            out.progress("open this address in a browser; "
                    + (allowsChanges ? "changes are allowed" : "it changes nothing without --allow-changes")
                    + "; Ctrl-C stops the console");
            new CountDownLatch(1).await();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "cannot listen on 127.0.0.1:" + port + ": " + e.getMessage(),
                    "choose another --port, or omit it");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String token(Randomness random) {
        return HexFormat.of().toHexDigits(random.nextLong()) + HexFormat.of().toHexDigits(random.nextLong());
    }
}
