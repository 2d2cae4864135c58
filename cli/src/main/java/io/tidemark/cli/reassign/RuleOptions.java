package io.tidemark.cli.reassign;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.PlacementRules;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.Planner;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The options that set the {@link PlacementRules}. */
final class RuleOptions {
    @Option(
            names = "--disk-limit",
            paramLabel = "PERCENT",
            defaultValue = "90",
            description =
                    "maximum disk usage, in percent, of a broker that receives replicas; default ${DEFAULT-VALUE}")
    private int diskLimitPercent;

    @Option(
            names = "--allow-rack-reduction",
            description = "allow a partition to span fewer racks than it does now; default: refuse")
    private boolean fewerRacks;

    @Option(
            names = "--allow-rf-reduction",
            description =
                    "allow a decommission to reduce the replication factor if too few brokers remain; default: refuse")
    private boolean fewerReplicas;

    PlacementRules rules() {
        if (diskLimitPercent < 1 || diskLimitPercent > 100) {
            throw Arguments.expected("--disk-limit from 1 to 100", String.valueOf(diskLimitPercent));
        }
        Set<PlacementRules.Waiver> waivers = EnumSet.noneOf(PlacementRules.Waiver.class);
        if (fewerRacks) {
            waivers.add(PlacementRules.Waiver.FEWER_RACKS);
        }
        if (fewerReplicas) {
            waivers.add(PlacementRules.Waiver.FEWER_REPLICAS);
        }
        return new PlacementRules(diskLimitPercent, waivers);
    }

    /** Plans under these rules; a goal that makes no sense for the cluster fails the command. */
    Plan plan(ClusterLayout layout, Predicate<String> topics, Function<Planner, Plan> goal) {
        try {
            return goal.apply(new Planner(layout, rules(), topics));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "cannot plan: " + e.getMessage(),
                    "check the names with tidemark broker list and tidemark topic list");
        }
    }
}
