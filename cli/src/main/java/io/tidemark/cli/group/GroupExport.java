package io.tidemark.cli.group;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.Printable;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code tidemark group export}. */
@Command(
        name = "export",
        description = "Write a group's or a queue's offsets as JSON, for tidemark group import.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark group export billing -f billing.json", "  tidemark group export billing > billing.json"})
final class GroupExport extends GroupSubcommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group = "";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "file to create, which must not exist; default: standard output")
    private @Nullable Path file;

    @Override
    int run(Admin admin) {
        String what = "cannot export group " + group;
        GroupDescription found = require(admin, what, group);
        List<GroupOffset> offsets = positions(admin, what, found).values().stream()
                .filter(each -> !found.isQueue() || each.offset() >= 0)
                .toList();
        if (offsets.isEmpty()) {
            throw new CommandFailure(ExitCode.FAILED, what + ": it has no committed offsets");
        }
        String text = OffsetsJson.write(group, offsets);
        PrintWriter err = spec.commandLine().getErr();
        if (file == null) {
            spec.commandLine().getOut().print(text);
            spec.commandLine().getOut().flush();
        } else {
            create(file, text);
            err.println("wrote " + offsets.size() + " offsets to " + Printable.of(file.toString()));
        }
        if (found.isQueue()) {
            err.println("these are a queue's start offsets: import them with --queue; finished records after them are"
                    + " then delivered again");
        }
        if (!found.members().isEmpty()) {
            err.println("the group has active members, so these offsets may already be out of date");
        }
        err.flush();
        return ExitCode.OK;
    }

    /** An earlier export may be the only way back from a seek, so it is never overwritten. */
    private static void create(Path file, String text) {
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(ExitCode.REFUSED, file + " already exists", "remove it, or choose another name");
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot write " + file + ": " + Failures.words(e));
        }
    }
}
