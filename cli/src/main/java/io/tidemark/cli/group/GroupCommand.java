package io.tidemark.cli.group;

import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark group}. */
@Command(
        name = "group",
        description = "Inspect groups and queues, and change their offsets.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark group list",
            "  tidemark group lag billing --watch",
            "  tidemark group seek billing --to -1h --dry-run"
        },
        subcommands = {
            GroupCommand.ListAll.class,
            GroupDescribe.class,
            GroupLag.class,
            GroupSeek.class,
            GroupExport.class,
            GroupImport.class,
            GroupDelete.class
        })
public final class GroupCommand {
    /** Lists groups. */
    @Command(
            name = "list",
            description = {
                "List all groups.",
                "A queue has the protocol share.",
                "Asks every broker. If groups may be missing, the command fails and prints no JSON, YAML or names."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark group list", "  tidemark group list -o json"})
    static final class ListAll extends GroupSubcommand {
        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        int run(Admin admin) {
            GroupList list = cluster.answer("cannot list groups", admin.groups().list());
            if (list.problems().isEmpty() || !output.output().isForPrograms()) {
                output.output()
                        .list(
                                Listing.<GroupDescription.Summary>of(
                                                GroupFormat::json, each -> GroupFormat.text(each.group()))
                                        .text("GROUP", each -> GroupFormat.text(each.group()))
                                        .text("STATE", each -> Output.word(each.state()))
                                        .text("PROTOCOL", each -> Output.word(each.protocol()))
                                        .text("TYPE", each -> GroupFormat.text(each.protocolType())),
                                list.groups());
            }
            requireComplete(list, output.output());
            return ExitCode.OK;
        }
    }
}
