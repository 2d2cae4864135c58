package io.tidemark.coordination.controller;

import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.model.BrokerRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the reports of all brokers say about silence at one moment. Pure. */
final class SilenceReports {
    static final SilenceReports NONE = new SilenceReports(new TreeMap<>(), new TreeMap<>());

    private final SortedMap<Integer, BrokerRegistration> brokers;

    /** By the id of each reported broker, who reports it. Only registered processes count. */
    private final SortedMap<Integer, List<Integer>> reporters = new TreeMap<>();

    /** These warn early, so that in a stall of shared storage all have done so before the first is judged. */
    private final List<Integer> stalling;

    SilenceReports(SortedMap<Integer, BrokerRegistration> brokers, SortedMap<Integer, HealthReport> reports) {
        this.brokers = brokers;
        this.stalling = reports.entrySet().stream()
                .filter(each -> each.getValue().stalling() && brokers.containsKey(each.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        reports.forEach((reporter, report) -> report.silent().keySet().forEach(id -> {
            BrokerRegistration broker = brokers.get(id);
            if (brokers.containsKey(reporter) && broker != null && report.findsSilent(broker)) {
                reporters.computeIfAbsent(id, first -> new ArrayList<>()).add(reporter);
            }
        }));
    }

    SortedMap<Integer, BrokerRegistration> brokers() {
        return brokers;
    }

    boolean hasSameReporters(SilenceReports other) {
        return reporters.equals(other.reporters);
    }

    /** Whether more than half of its witnesses report it. One without a report, such as an older broker, finds nothing wrong. */
    private boolean isUnheard(int brokerId) {
        List<Integer> found = reporters.get(brokerId);
        if (found == null) {
            return false;
        }
        List<BrokerRegistration> witnesses = Witnesses.of(brokerId, brokers);
        return 2 * witnesses.stream().filter(each -> found.contains(each.id())).count() > witnesses.size();
    }

    /** Whether it reports itself. */
    boolean isStalled(int brokerId) {
        return reporters.getOrDefault(brokerId, List.of()).contains(brokerId);
    }

    boolean isFailing(int brokerId) {
        return isStalled(brokerId) || isUnheard(brokerId);
    }

    boolean isAnotherStalling(int brokerId) {
        return stalling.stream().anyMatch(id -> id != brokerId);
    }

    /** Whether there are other brokers, and none of them is stalling, or reported by any but this one. */
    boolean areOthersWell(int brokerId) {
        return brokers.size() > 1
                && !isAnotherStalling(brokerId)
                && reporters.entrySet().stream()
                        .allMatch(each ->
                                each.getKey() == brokerId || each.getValue().equals(List.of(brokerId)));
    }
}
