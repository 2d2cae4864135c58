package io.tidemark.cli.topic;

import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.admin.Admin;
import picocli.CommandLine.Command;

/** {@code tidemark topic diff}. */
@Command(
        name = "diff",
        description = {
            "Compare a file of topics and ACLs with the cluster.",
            "Topics that the file does not list are ignored. Exit code 2 if something differs."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark topic diff -f topics.yaml", "  tidemark topic diff -f topics.yaml --prune-acls -o json"})
final class TopicDiff extends TopicsFileCommand {
    @Override
    int run(Admin admin, TopicsFile wanted, TopicPlan plan) {
        report(plan, 0, plan.isEmpty() ? "no differences" : "the cluster differs from the file");
        return plan.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }
}
