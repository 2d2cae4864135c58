package io.tidemark.cli.partition;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicPartition;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark partition}. */
@Command(
        name = "partition",
        description = "Inspect partitions and elect leaders.",
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark partition list --under-replicated", "  tidemark partition transfer-leader orders/0 2"},
        subcommands = {
            PartitionList.class,
            PartitionDescribe.class,
            PartitionElect.class,
            PartitionCommand.TransferLeader.class
        })
public final class PartitionCommand {
    /** Moves leadership. */
    @Command(
            name = "transfer-leader",
            description = "Make an in-sync or eligible replica the leader.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark partition transfer-leader orders/0 2",
                "  tidemark partition transfer-leader orders/0 2 -o json"
            })
    static final class TransferLeader implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private DryRun dryRun = new DryRun();

        @Parameters(index = "0", paramLabel = "TOPIC/PARTITION", description = "the partition")
        private String partition = "";

        @Parameters(index = "1", paramLabel = "ID", description = "id of the new leader")
        private int broker;

        @Override
        public Integer call() {
            TopicPartition parsed = PartitionName.parse(partition);
            String what = "cannot make broker " + broker + " the leader of " + partition;
            int epoch = cluster.talk(admin -> transfer(admin, parsed, what));
            JsonObject json = new JsonObject();
            json.addProperty("topic", parsed.topic());
            json.addProperty("partition", parsed.partition());
            json.addProperty("leader", broker);
            json.addProperty("leaderEpoch", epoch);
            json.addProperty("changed", !dryRun.isAsked());
            output.output()
                    .sentence(
                            json,
                            partition,
                            "broker " + broker + (dryRun.isAsked() ? " would lead " : " leads ") + partition
                                    + " in leader epoch " + epoch);
            return ExitCode.OK;
        }

        private int transfer(Admin admin, TopicPartition wanted, String what) {
            Metadata.Topic topic = new TopicLookup(cluster, what).find(admin, wanted.topic());
            if (!topic.partitions().containsKey(wanted.partition())) {
                throw TopicLookup.noPartition(what, topic, wanted.partition());
            }
            return cluster.answer(what, admin.transferLeader(wanted, broker, dryRun.effect()));
        }
    }
}
