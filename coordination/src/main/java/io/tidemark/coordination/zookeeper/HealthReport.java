package io.tidemark.coordination.zookeeper;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.wire.store.v1.HealthReportNode;
import io.tidemark.wire.store.v1.StoredFinding;
import io.tidemark.wire.store.v1.StoredStoreReport;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one broker has observed about itself and its peers: the content of {@link ZkPaths#healthReport}.
 *
 * @param findings by broker id; a healthy broker has no entry
 * @param store not part of the API
 * @param silent by broker id, the nonce of each process that has been silent for the short limit
 * @param slow by broker id, the nonce of each process that confirms this broker's batches late
 * @param stalling whether this broker has been stalled for half the short limit
 */
public record HealthReport(
        SortedMap<Integer, Finding> findings,
        StoreReport store,
        SortedMap<Integer, Long> silent,
        SortedMap<Integer, Long> slow,
        boolean stalling) {
    /** The report of a broker that has no node. */
    public static final HealthReport EMPTY = new HealthReport(new TreeMap<>());

    public HealthReport {
        findings = Collections.unmodifiableSortedMap(new TreeMap<>(findings));
        silent = Collections.unmodifiableSortedMap(new TreeMap<>(silent));
        slow = Collections.unmodifiableSortedMap(new TreeMap<>(slow));
    }

    /** With no silent or slow broker. */
    public HealthReport(SortedMap<Integer, Finding> findings, StoreReport store) {
        this(findings, store, new TreeMap<>(), new TreeMap<>(), false);
    }

    /** With nothing to tell about the store. */
    public HealthReport(SortedMap<Integer, Finding> findings) {
        this(findings, StoreReport.NONE);
    }

    /** What is wrong with a broker, the most specific first. */
    public enum Symptom {
        /** Its watchdog says that a thread or a disk makes no progress. */
        STALLED,
        PEER_UNREACHABLE,
        CLIENT_UNREACHABLE,
        /** It responds again, and its hold-down has not ended. */
        RECOVERING
    }

    /** @param processNonce of the observed process; a restart makes the finding obsolete */
    public record Finding(long processNonce, Symptom symptom) {}

    /** The symptom of that process, if it has one. */
    public Optional<Symptom> about(BrokerRegistration broker) {
        return Optional.ofNullable(findings.get(broker.id()))
                .filter(finding -> finding.processNonce() == broker.processNonce())
                .map(Finding::symptom);
    }

    /** Whether it reports that process as silent. */
    public boolean findsSilent(BrokerRegistration broker) {
        return Objects.equals(silent.get(broker.id()), broker.processNonce());
    }

    /** A copy with other silent brokers. */
    public HealthReport withSilent(SortedMap<Integer, Long> processes) {
        return new HealthReport(findings, store, processes, slow, stalling);
    }

    /** A copy with another value of {@link #stalling}. */
    public HealthReport withStalling(boolean value) {
        return new HealthReport(findings, store, silent, slow, value);
    }

    /** A copy with other slow brokers. */
    public HealthReport withSlow(SortedMap<Integer, Long> processes) {
        return new HealthReport(findings, store, silent, processes, stalling);
    }

    /** The text of the node. */
    public String encode() {
        HealthReportNode.Builder node = HealthReportNode.newBuilder().setVersion(ZkMessages.VERSION);
        findings.forEach((id, finding) -> node.putFindings(
                id,
                StoredFinding.newBuilder()
                        .setProcessNonce(finding.processNonce())
                        .setSymptom(finding.symptom().name())
                        .build()));
        if (!store.equals(StoreReport.NONE)) {
            node.getStoreBuilder()
                    .setState(store.state().name())
                    .addAllWitnessed(store.witnessed())
                    .addAllSuccessors(store.successors());
        }
        node.putAllSilent(silent).putAllSlow(slow).setStalling(stalling);
        return ZkJson.print(node.build(), ZkCodec.NOTHING_CARRIED);
    }

    /** Skips what this version cannot read, so that no broker is demoted because of it. */
    public static HealthReport decode(String text) {
        HealthReportNode.Builder node = HealthReportNode.newBuilder();
        try {
            ZkJson.read(text, node);
        } catch (InvalidProtocolBufferException e) {
            return EMPTY;
        }
        SortedMap<Integer, Finding> findings = new TreeMap<>();
        node.getFindingsMap()
                .forEach((id, stored) -> Stream.of(Symptom.values())
                        .filter(symptom -> symptom.name().equals(stored.getSymptom()))
                        .forEach(symptom -> findings.put(id, new Finding(stored.getProcessNonce(), symptom))));
        return new HealthReport(
                findings,
                storeOf(node.getStore()),
                new TreeMap<>(node.getSilentMap()),
                new TreeMap<>(node.getSlowMap()),
                node.getStalling());
    }

    private static StoreReport storeOf(StoredStoreReport stored) {
        return Stream.of(StoreReport.State.values())
                .filter(state -> state.name().equals(stored.getState()))
                .map(state -> new StoreReport(state, stored.getWitnessedList(), stored.getSuccessorsList()))
                .findFirst()
                .orElse(StoreReport.NONE);
    }
}
