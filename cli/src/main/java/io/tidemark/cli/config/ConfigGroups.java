package io.tidemark.cli.config;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark config groups}. */
@Command(
        name = "groups",
        description = {"List the groups that have overrides.", "Overrides stay when their group is deleted."},
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark config groups", "  tidemark config groups -o name | wc -l"})
final class ConfigGroups implements Callable<Integer> {
    private static final Listing<String> LISTING =
            Listing.<String>of(ConfigGroups::json, group -> group).text("GROUP", group -> group);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        output.output().list(LISTING, cluster.ask("cannot list the groups", admin -> admin.listGroupsWithSettings()));
        return ExitCode.OK;
    }

    private static JsonObject json(String group) {
        JsonObject json = new JsonObject();
        json.addProperty("group", group);
        return json;
    }
}
