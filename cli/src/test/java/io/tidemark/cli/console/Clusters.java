package io.tidemark.cli.console;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Explanation;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterHealth.Kind;
import io.tidemark.client.admin.ClusterHealth.Problem;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What small clusters would report. */
public final class Clusters {
    private Clusters() {}

    /** Without topics; the first broker is the controller, odd ids are in rack a and even ones in rack b. */
    public static Metadata live(int... ids) {
        SortedMap<Integer, Metadata.Broker> brokers = new TreeMap<>();
        for (int id : ids) {
            brokers.put(id, new Metadata.Broker(id, address(id), null, rack(id)));
        }
        return new Metadata("cluster", ids[0], 1, ids[0], brokers, new TreeMap<>());
    }

    /** With 7 replicas, of which it leads 3. */
    public static BrokerStatus known(int id, BrokerStatus.State state, int outOfSync) {
        return new BrokerStatus(id, state, false, address(id), rack(id), 1, 1, 7, outOfSync, 3, List.of());
    }

    public static ClusterHealth health(Problem... problems) {
        return new ClusterHealth(new TreeMap<>(), List.of(problems));
    }

    public static Problem problem(Kind kind, Object subject) {
        return new Problem(kind, subject.toString(), "about " + subject);
    }

    public static CommandFailure failure(ErrorCode error, String message) {
        return Explanation.of("cannot read", "broker:1", new TidemarkException(error, message));
    }

    private static Endpoint address(int id) {
        return new Endpoint("broker", id);
    }

    private static String rack(int id) {
        return id % 2 == 1 ? "a" : "b";
    }
}
