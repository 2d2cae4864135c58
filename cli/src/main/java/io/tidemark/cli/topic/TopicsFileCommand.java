package io.tidemark.cli.topic;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.topic.TopicPlan.Difference;
import io.tidemark.client.admin.Admin;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code topic diff} and {@code topic apply} share: they read a file, compare it with the cluster and show the plan. */
abstract class TopicsFileCommand implements Callable<Integer> {
    private static final Listing<Difference> LISTING = Listing.<Difference>of(TopicsFileCommand::json, Difference::name)
            .text("ACTION", row -> Output.word(row.action()))
            .text("NAME", Difference::name)
            .text("KEY", row -> Objects.toString(row.key(), "-"))
            .text("CURRENT", row -> Objects.toString(row.current(), "-"))
            .text("WANTED", row -> Objects.toString(row.wanted(), "-"));

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Mixin
    ReportOption output = new ReportOption();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            required = true,
            description = "YAML or JSON, as topic export writes it; - is standard input")
    private String file = "";

    @Option(names = "--prune-acls", description = "plan to delete the ACLs that the file lacks; default: keep them")
    private boolean pruneAcls;

    /** Returns the exit code. */
    abstract int run(Admin admin, TopicsFile wanted, TopicPlan plan);

    @Override
    public final Integer call() {
        TopicsFile wanted = read();
        if (pruneAcls && wanted.acls().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--prune-acls needs acls in " + file, "write acls: [] to delete all ACLs");
        }
        return cluster.talk(admin -> {
            TopicPlan plan = plan(admin, wanted);
            show(plan, output.output());
            return run(admin, wanted, plan);
        });
    }

    final TopicPlan plan(Admin admin, TopicsFile wanted) {
        return TopicPlan.of(
                wanted, TopicExport.read(cluster, admin, wanted.acls().isPresent()), pruneAcls);
    }

    /** Ends the output. Programs get the plan only now, when it is known that its first {@code done} steps were made. */
    final void report(TopicPlan plan, int done, String summary) {
        JsonObject json = new JsonObject();
        json.add("done", array(differences(plan.steps().subList(0, done))));
        json.add(
                "pending",
                array(differences(plan.steps().subList(done, plan.steps().size()))));
        json.add("unsupported", array(plan.unsupported().stream()));
        output.output().sentence(json, file, summary);
    }

    private TopicsFile read() {
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            TextFile text = TextFile.read(in, TopicsFile.MAX_BYTES);
            if (text.isGuessed()) {
                warn("it is not UTF-8, so it is read as Latin-1");
            }
            return TopicsFile.parse(text.text(), this::warn);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot read " + file + ": " + Failures.words(e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "cannot read " + file + ": " + e.getMessage(),
                    "tidemark topic export shows the format");
        }
    }

    private void warn(String warning) {
        output.output().note("warning: " + file + ": " + warning);
    }

    private static void show(TopicPlan plan, Output out) {
        if (!plan.isEmpty() && !out.isForPrograms()) {
            out.list(
                    LISTING,
                    Stream.concat(differences(plan.steps()), plan.unsupported().stream())
                            .toList());
        }
        if (plan.otherTopics() > 0) {
            out.progress("topics that are not in the file and stay as they are: " + plan.otherTopics());
        }
        if (plan.otherAcls() > 0) {
            out.note("ACLs that are not in the file and stay without --prune-acls: " + plan.otherAcls());
        }
    }

    private static Stream<Difference> differences(List<TopicPlan.Step> steps) {
        return steps.stream().flatMap(step -> step.differences().stream());
    }

    private static JsonArray array(Stream<Difference> rows) {
        JsonArray all = new JsonArray();
        rows.forEach(row -> all.add(json(row)));
        return all;
    }

    private static JsonObject json(Difference row) {
        JsonObject json = new JsonObject();
        json.addProperty("action", Output.word(row.action()));
        json.addProperty("name", row.name());
        json.addProperty("key", row.key());
        json.addProperty("current", row.current());
        json.addProperty("wanted", row.wanted());
        return json;
    }
}
