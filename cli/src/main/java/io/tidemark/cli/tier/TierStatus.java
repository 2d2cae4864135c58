package io.tidemark.cli.tier;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Survey;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.tier.BrokerTier;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark tier status}. */
@Command(
        name = "status",
        description = {
            "Show the store, the tiered partitions and pending purges.",
            "Exit code 1 if a broker does not respond; the others are still shown."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark tier status", "  tidemark tier status orders -o json"})
final class TierStatus implements Callable<Integer> {
    private static final String WHAT = "cannot show the status of tiered storage";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "topic name; default: all")
    private String topic = "";

    @Override
    public Integer call() {
        return cluster.talk(this::show);
    }

    private int show(Admin admin) {
        TierSession session = new TierSession(cluster, admin, WHAT);
        Metadata metadata = session.answer(topic.isEmpty() ? admin.describeCluster() : admin.describeTopic(topic));
        Survey<BrokerTier> tiers =
                session.survey(metadata, broker -> admin.tiers().describe(broker, topic));
        Survey<BrokerReplicas> replicas = session.survey(metadata, admin::describeReplicas);
        StatusReport report = StatusReport.of(metadata, tiers, replicas.responses());
        if (!topic.isEmpty() && report.partitions().isEmpty() && report.purges().isEmpty()) {
            // Fails if the name is wrong, which is not the same as a topic that is not tiered.
            new TopicLookup(cluster, WHAT).find(admin, topic);
        }
        report.print(output.output());
        return tiers.silent().isEmpty() && replicas.silent().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
