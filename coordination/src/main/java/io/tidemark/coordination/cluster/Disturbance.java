package io.tidemark.coordination.cluster;

import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What holds every duty of the autopilot, while it lasts and for a time after it. */
enum Disturbance {
    RESTORE("restore", "the restore of ZooKeeper has just ended", "start all brokers"),
    VERSIONS("versions", "an upgrade has just ended", "finish the upgrade, or roll it back"),
    MASS_OUTAGE(
            "mass-outage",
            "a mass outage has just ended",
            "start the brokers; if they are lost for good: tidemark reassign plan decommission"),
    NEW_CONTROLLER("new-controller", "the controller is new", ""),
    DRAIN("drain", "a broker was just drained or undrained", ""),
    CANCELLED("cancelled", "an operator has cancelled the autopilot's moves", "");

    private final String kind;
    private final String afterwards;
    private final String remedy;

    Disturbance(String kind, String afterwards, String remedy) {
        this.kind = kind;
        this.afterwards = afterwards;
        this.remedy = remedy;
    }

    /** Those that last now, each with its reason for people. */
    static SortedMap<Disturbance, String> lasting(ClusterDraft draft, SortedMap<Integer, BrokerTime> brokers) {
        SortedMap<Disturbance, String> found = new TreeMap<>();
        if (draft.topicTable().counts().fenced() > 0) {
            found.put(RESTORE, "partitions wait for their election after a restore of ZooKeeper");
        }
        // Only of registered brokers: one that was lost before an upgrade must not hold its own rebuild.
        SortedSet<String> versions = new TreeSet<>();
        for (BrokerRegistration each : draft.registrations.now().values()) {
            versions.add(each.softwareVersion().isEmpty() ? "an older release" : each.softwareVersion());
        }
        if (versions.size() > 1) {
            found.put(VERSIONS, "the brokers' versions differ: " + String.join(", ", versions));
        }
        massOutage(draft, brokers).ifPresent(reason -> found.put(MASS_OUTAGE, reason));
        return found;
    }

    private static Optional<String> massOutage(ClusterDraft draft, SortedMap<Integer, BrokerTime> brokers) {
        BrokerView view = draft.view();
        List<Integer> live = new ArrayList<>();
        List<Integer> down = new ArrayList<>();
        brokers.forEach((id, time) -> {
            if (view.isLive(id)) {
                live.add(id);
            } else if (!time.rebuilding() && draft.topicTable().counts().hasReplicas(id)) {
                down.add(id);
            }
        });
        if (down.size() < 2) {
            return Optional.empty();
        }
        int all = live.size() + down.size();
        if (down.size() * 4 >= all) {
            return Optional.of(down.size() + " of " + all + " brokers are down: " + down);
        }
        List<String> liveRacks = racks(draft, live);
        List<String> downRacks = racks(draft, down);
        return downRacks.stream()
                .filter(rack ->
                        !rack.isEmpty() && !liveRacks.contains(rack) && Collections.frequency(downRacks, rack) > 1)
                .findFirst()
                .map(rack -> "all brokers of rack " + rack + " are down");
    }

    private static List<String> racks(ClusterDraft draft, List<Integer> brokers) {
        return brokers.stream()
                .map(id -> Objects.requireNonNull(draft.incarnations.now().get(id))
                        .registration()
                        .rack())
                .toList();
    }

    /** How long it holds after its end. */
    Duration aftermath(AutopilotSettings settings) {
        return this == CANCELLED ? settings.scaled(Duration.ofHours(1)) : settings.settle();
    }

    Hold hold(String reason) {
        return new Hold(kind, true, reason, remedy);
    }

    Hold holdAfterwards(long leftMs) {
        return new Hold(kind, true, afterwards, "wait " + (leftMs + 999) / 1_000 + " s");
    }

    boolean causes(Hold hold) {
        return hold.kind().equals(kind);
    }
}
