package io.tidemark.cli.debug;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Seconds;
import io.tidemark.cli.support.UsefulWithoutCluster;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.runtime.SystemClock;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tidemark debug bundle}. */
@Command(
        name = "bundle",
        description = {
            "Write the cluster's state, settings and metrics to a zip file.",
            "Secrets are removed, and no record is read. --timeout applies to each part.",
            "Exit code 2 if the file was written but a part is incomplete; manifest.json says why."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark debug bundle",
            "  tidemark debug bundle -f incident.zip --logs /var/log/tidemark --pid 4711",
            "  tidemark debug bundle --broker-config /etc/tidemark/server.properties"
        })
final class BundleCommand implements Callable<Integer>, UsefulWithoutCluster {
    private static final int MAX_PART_BYTES = 16 << 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "file to create, which must not exist; default: tidemark-bundle-TIME.zip")
    private @Nullable Path file;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "5s",
            description = "pause between the two readings of the metrics; default ${DEFAULT-VALUE}")
    private int intervalSeconds;

    @Option(names = "--broker-config", paramLabel = "FILE", description = "add a broker's settings file; default: none")
    private @Nullable Path settings;

    @Option(names = "--logs", paramLabel = "DIR", description = "add the end of each log in DIR; default: none")
    private @Nullable Path logs;

    @Option(names = "--pid", paramLabel = "PID", description = "add a thread dump of this local broker; default: none")
    private @Nullable Long pid;

    private @Nullable CommandFailure unchecked;

    @Override
    public void skipCluster(CommandFailure reason) {
        unchecked = reason;
    }

    @Override
    public Integer call() throws IOException {
        Instant now = Instant.ofEpochMilli(new SystemClock().wallMs()).truncatedTo(ChronoUnit.SECONDS);
        Path target = file != null
                ? file
                : Path.of("tidemark-bundle-" + now.toString().replaceAll("[-:]", "") + ".zip");
        Duration timeout = cluster.timeout();
        // One second more, so that a request's own error arrives first.
        Bundle bundle = new Bundle(create(target), timeout.plusSeconds(1), MAX_PART_BYTES);
        try (bundle) {
            add(bundle, localParts(now, timeout));
            addCluster(bundle, timeout);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(target);
            throw e;
        }
        return report(target, bundle);
    }

    private static OutputStream create(Path target) throws IOException {
        try {
            return Channels.newOutputStream(Files.newByteChannel(
                    target,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(ExitCode.REFUSED, target + " already exists", "remove it, or choose another name");
        }
    }

    private List<Part> localParts(Instant now, Duration timeout) {
        List<String> versions = List.of(
                "time " + now,
                String.join(" ", spec.root().version()),
                "java " + Runtime.version(),
                System.getProperty("os.name") + " " + System.getProperty("os.version"));
        List<Part> parts = new ArrayList<>(List.of(new Part("versions.txt", versions::forEach)));
        if (settings != null) {
            parts.add(LocalParts.settings(settings));
        }
        if (logs != null) {
            parts.addAll(LocalParts.logs(logs));
        }
        if (pid != null) {
            parts.add(LocalParts.threads(pid, timeout));
        }
        return parts;
    }

    /** The local parts are worth most when no broker responds. */
    private void addCluster(Bundle bundle, Duration timeout) {
        try {
            if (unchecked != null) {
                throw unchecked;
            }
            var _ = cluster.talk(admin -> collect(bundle, admin, timeout));
        } catch (CommandFailure e) {
            if (List.of(ExitCode.USAGE, ExitCode.REFUSED, ExitCode.INTERRUPTED).contains(e.exitCode())) {
                throw e;
            }
            add(bundle, List.of(new Part("cluster.jsonl", lines -> {
                throw e;
            })));
        }
    }

    private Bundle collect(Bundle bundle, Admin admin, Duration timeout) {
        Metadata metadata = cluster.answer("cannot describe the cluster", admin.describeCluster());
        output.output().progress("collecting from " + metadata.brokers().size() + " live brokers");
        ClusterParts parts = new ClusterParts(admin, metadata, timeout);
        add(bundle, parts.metrics(1));
        add(bundle, parts.state());
        Pause.rest(Duration.ofSeconds(intervalSeconds));
        add(bundle, parts.metrics(2));
        return bundle;
    }

    private static void add(Bundle bundle, List<Part> parts) {
        try {
            bundle.add(parts);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the bundle: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.INTERRUPTED, "interrupted");
        }
    }

    private int report(Path target, Bundle bundle) {
        Output out = output.output();
        List<Bundle.Outcome> failed =
                bundle.outcomes().stream().filter(part -> part.error() != null).toList();
        failed.forEach(part -> out.note("warning: " + part.name() + " is incomplete: " + part.error()));
        JsonObject json = bundle.manifest();
        json.addProperty("file", target.toString());
        out.sentence(
                json,
                target.toString(),
                "wrote " + target + ": " + bundle.outcomes().size() + " parts, " + failed.size() + " incomplete");
        return failed.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }
}
