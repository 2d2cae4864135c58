package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.cluster.Cluster;
import io.tidemark.chaos.cluster.Server;
import io.tidemark.chaos.cluster.ZooKeeperBackup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.internal.CleanupPause;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** ZooKeeper goes back in time: a backup when the fault strikes, and its restore when it is healed. */
final class RestoreFault {
    private RestoreFault() {}

    static Optional<ActiveFault> strike(Strike strike) {
        Cluster cluster = strike.cluster();
        ZooKeeperBackup backup = ZooKeeperBackup.take(cluster);
        boolean announced = strike.random().nextBoolean();
        // What the backup will not know: other leaders in later epochs, a smaller in-sync set, and another producer.
        cluster.kill(strike.hosts());
        strike.workload().crashClient();
        return ActiveFault.of(
                "backup, then SIGKILL; the restore will be " + (announced ? "announced" : "unannounced"), () -> {
                    backup.restore();
                    if (announced) {
                        strike.expect("the restore is announced", backup::announce);
                    }
                    cluster.brokers().forEach(broker -> cluster.server(broker).release());
                    if (!announced) {
                        // The broker that died at the backup cannot tell, and would lead with its short log if it came
                        // first.
                        strike.expect(
                                "the other brokers have a controller",
                                () -> cluster.view().controllerId() >= 0);
                    }
                    strike.eachServer(Server::release);
                    strike.expect("retention and compaction run again", () -> endPause(cluster));
                });
    }

    /** Only when all brokers are back, since each of them may announce the restore again. */
    private static boolean endPause(Cluster cluster) {
        ConfigChange end =
                new ConfigChange(BrokerPolicy.CLUSTER, new TreeMap<>(), new TreeSet<>(List.of(CleanupPause.KEY)));
        return cluster.operate(Admin::describeCluster)
                        .filter(live ->
                                live.brokers().size() == cluster.brokers().size())
                        .isPresent()
                && cluster.operate(admin -> admin.alterBrokerConfigs(end, Wire.Effect.APPLIED)
                                .handle((left, failure) -> failure == null || isUnknownKey(failure)))
                        .orElse(false);
    }

    /** An older controller removes the key if it is set, and otherwise refuses its name. */
    private static boolean isUnknownKey(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(CleanupPause.KEY);
    }
}
