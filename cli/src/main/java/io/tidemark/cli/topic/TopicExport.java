package io.tidemark.cli.topic;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.admin.Admin;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tidemark topic export}. */
@Command(
        name = "export",
        description = {
            "Write the topics and ACLs as YAML, for topic diff and topic apply.",
            "Includes partitions, replication factor and overridden settings. Omits internal topics."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark topic export -f topics.yaml", "  tidemark topic export --no-acls"})
final class TopicExport implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "file to create, which must not exist; default: standard output")
    private @Nullable Path file;

    @Option(names = "--no-acls", description = "omit the ACLs, which need DESCRIBE on the cluster; default: off")
    private boolean withoutAcls;

    @Override
    public Integer call() throws IOException {
        String yaml = cluster.talk(admin -> read(cluster, admin, !withoutAcls)).yaml();
        if (file == null) {
            PrintWriter out = spec.commandLine().getOut();
            out.print(yaml);
            out.flush();
            return ExitCode.OK;
        }
        try {
            Files.writeString(file, yaml, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(ExitCode.REFUSED, file + " already exists", "remove it, or choose another name");
        }
        return ExitCode.OK;
    }

    /** What the cluster has now. */
    static TopicsFile read(ClusterOptions cluster, Admin admin, boolean withAcls) {
        return TopicsFile.of(
                cluster.answer("cannot list topics", admin.describeCluster()),
                withAcls
                        ? Optional.of(cluster.answer("cannot read the ACLs", admin.describeAcls())
                                .acls())
                        : Optional.empty());
    }
}
