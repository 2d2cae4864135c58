package io.tidemark.server.txn;

import static io.tidemark.server.txn.TxnFixtures.sorted;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.Response;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.txn.TxnResponse.Failed;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How broker 1 reaches leaders with markers, and coordinators with partitions and groups. */
final class TxnRoutesTest {
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 3);
    private static final TxnMarker MARKER = new TxnMarker(PRODUCER, true, 1, 9);
    private static final TopicPartition GROUP = new TopicPartition(TopicNames.OFFSETS, 4);
    private static final GroupEvent.CommitOffsets COMMIT =
            new GroupEvent.CommitOffsets(1, "g", GroupEvent.Identity.NONE, -1, new TreeMap<>());

    private ClusterView view = TxnFixtures.view(
            Map.of(GROUP, 1, at(0), 1, at(1), 2, at(2), 2, at(3), 3, at(4), PartitionState.NO_LEADER, at(5), 8));
    private final List<String> calls = new ArrayList<>();
    private final Queue<Runnable> remoteMarkers = new ArrayDeque<>();
    private final List<Object> submitted = new ArrayList<>();
    private final List<Object> outcomes = new ArrayList<>();
    private final FakeCluster cluster = new FakeCluster();
    private final CoordinatorRoute route = new CoordinatorRoute(1, () -> view, cluster, cluster);
    private final TxnOffsets offsets = new TxnOffsets(1, this::findGroup, groups(), cluster, route);
    private final MarkerRoute markers = new MarkerRoute(
            1,
            () -> view,
            partition -> partition.topic().equals("deleted"),
            this::writeToLog,
            this::writeToGroups,
            cluster);
    private Response ofGroups = new Response.Done();
    private TxnResponse located = new TxnResponse.Located(1);
    private TxnResponse ofCoordinator = new TxnResponse.Added(9);
    private int groupLeader = 1;

    // Fails if: a partition that is only missing, or without a leader, or whose marker failed, counts as done
    @Test
    void shouldSendOneCallToEachOtherLeaderAndReportWhatIsDone() {
        TopicPartition deleted = new TopicPartition("deleted", 0);
        TopicPartition missing = new TopicPartition("missing", 0);

        markers.send(MARKER, sorted(GROUP, deleted, missing, at(0), at(1), at(2), at(3), at(4), at(5)), outcomes::add);

        assertThat(calls).containsExactly("groups 4", "log t-0", "broker 2: [t-1, t-2]", "broker 3: [t-3]");
        remoteMarkers.remove().run();
        assertThat(outcomes).isEmpty();
        remoteMarkers.remove().run();
        assertThat(outcomes).containsExactly(sorted(GROUP, deleted, at(0), at(1), at(3)));
    }

    @Test
    void shouldWriteAMarkerToAReadOnlyTopicAndNeedNoneInAMirror() {
        view = TxnFixtures.view(at(0), MirrorState.copying("old", new UUID(1, 1), 0), Map.of());
        markers.send(MARKER, sorted(at(0)), outcomes::add);
        assertThat(calls).isEmpty();

        view = TxnFixtures.view(at(0), MirrorState.NONE, Map.of("read.only", "true"));
        markers.send(MARKER, sorted(at(0)), outcomes::add);

        assertThat(calls).containsExactly("log t-0");
        assertThat(outcomes).containsExactly(sorted(at(0)), sorted(at(0)));
    }

    @Test
    void shouldCompleteAMarkerWithoutPartitionsAtOnce() {
        markers.send(MARKER, sorted(), outcomes::add);

        assertThat(outcomes).containsExactly(sorted());
    }

    @Test
    void shouldReportEachReceivedMarkerInOrder() {
        ofGroups = new Response.Failed(GroupError.COORDINATOR_LOAD_IN_PROGRESS, "");

        markers.writeHere(List.of(new MarkerWrite(GROUP, MARKER), new MarkerWrite(at(0), MARKER)), outcomes::add);

        assertThat(outcomes).containsExactly(List.of(ErrorCode.COORDINATOR_NOT_AVAILABLE, ErrorCode.NONE));
    }

    // Fails if: version 1 adds a partition that its producer has not added
    @Test
    void shouldVerifyInVersion1AndAddInVersion2() {
        route.confirm(txn(TxnProtocol.V1), PRODUCER, sorted(at(0)), outcomes::add);
        located = new TxnResponse.Located(2);
        route.confirm(txn(TxnProtocol.V2), PRODUCER, sorted(at(0)), outcomes::add);

        assertThat(calls).containsExactly("local coordinator", "coordinator 2");
        assertThat(submitted)
                .containsExactly(
                        new TxnRequest.Verify("id", PRODUCER, sorted(at(0))),
                        new TxnRequest.Add("id", PRODUCER, sorted(at(0)), TxnProtocol.V2));
        assertThat(outcomes).containsExactly(ofCoordinator, ofCoordinator);
    }

    @Test
    void shouldFailIfTheCoordinatorIsNotFoundOrNotRegistered() {
        for (TxnResponse each : List.of(new Failed(ErrorCode.FORMAT_TOO_OLD, ""), new TxnResponse.Located(8))) {
            located = each;
            route.confirm(txn(TxnProtocol.V2), PRODUCER, sorted(at(0)), this::noteError);
        }

        assertThat(outcomes).containsExactly(ErrorCode.FORMAT_TOO_OLD, ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(submitted).isEmpty();
    }

    @Test
    void shouldCommitOffsetsWithTheNumberOfTheTransaction() {
        offsets.addGroup("id", PRODUCER, "g", outcomes::add);
        offsets.commit(txn(TxnProtocol.V1), PRODUCER, COMMIT, this::noteError, outcomes::add);

        assertThat(submitted)
                .containsExactly(
                        new TxnRequest.Add("id", PRODUCER, sorted(GROUP), TxnProtocol.V1),
                        new TxnRequest.Verify("id", PRODUCER, sorted(GROUP)),
                        new GroupEvent.CommitInTransaction(COMMIT, 7, 9));
        assertThat(outcomes).containsExactly(ofCoordinator, ofGroups);
    }

    // Fails if: offsets reach the group although the transaction does not include it
    @ParameterizedTest
    @CsvSource({
        "NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS",
        "CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS",
        "PRODUCER_FENCED, PRODUCER_FENCED",
        "INVALID_TXN_STATE, INVALID_TXN_STATE"
    })
    void shouldRefuseOffsetsThatTheCoordinatorDoesNotConfirm(ErrorCode error, ErrorCode refusal) {
        ofCoordinator = new Failed(error, "");

        offsets.commit(txn(TxnProtocol.V2), PRODUCER, COMMIT, this::noteError, outcomes::add);

        assertThat(outcomes).containsExactly(refusal);
        assertThat(submitted).hasOnlyElementsOfType(TxnRequest.Add.class);
    }

    @Test
    void shouldNotAskTheCoordinatorAboutAGroupThatIsElsewhereOrUnavailable() {
        Consumer<Response> note = response -> outcomes.add(((Response.Failed) response).error());

        groupLeader = 2;
        offsets.commit(txn(TxnProtocol.V2), PRODUCER, COMMIT, this::noteError, note);
        groupLeader = PartitionState.NO_LEADER;
        offsets.commit(txn(TxnProtocol.V2), PRODUCER, COMMIT, this::noteError, note);
        offsets.addGroup("id", PRODUCER, "g", this::noteError);

        assertThat(outcomes)
                .containsExactly(
                        GroupError.NOT_COORDINATOR,
                        GroupError.COORDINATOR_NOT_AVAILABLE,
                        ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(submitted).isEmpty();
    }

    private void noteError(TxnResponse response) {
        outcomes.add(((Failed) response).error());
    }

    private void findGroup(String group, Consumer<PartitionState> found, Consumer<String> unavailable) {
        if (groupLeader == PartitionState.NO_LEADER) {
            unavailable.accept("no leader");
        } else {
            found.accept(TxnFixtures.state(GROUP, groupLeader));
        }
    }

    private void writeToLog(TopicPartition partition, TxnMarker marker, int timeoutMs, Consumer<ErrorCode> callback) {
        calls.add("log " + partition);
        callback.accept(ErrorCode.NONE);
    }

    private void writeToGroups(int partition, TxnMarker marker, Consumer<Response> callback) {
        calls.add("groups " + partition);
        callback.accept(ofGroups);
    }

    @SuppressWarnings("unchecked") // Only submit is called.
    private GroupCoordinator groups() {
        return (GroupCoordinator) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupCoordinator.class}, (self, method, arguments) -> {
                    submitted.add(arguments[0]);
                    ((Consumer<Response>) arguments[1]).accept(ofGroups);
                    return (Cancellable) () -> {};
                });
    }

    private static Produce.Transaction txn(TxnProtocol protocol) {
        return new Produce.Transaction("id", protocol);
    }

    private static TopicPartition at(int partition) {
        return new TopicPartition("t", partition);
    }

    /** The marker of t-2 fails. */
    private final class FakeCluster implements TxnPeers, TxnCoordinator {
        @Override
        public void claim(BrokerRegistration coordinator, List<OpenWrite> writes, Consumer<Claims> callback) {
            throw new AssertionError("no route asks for claims");
        }

        @Override
        public void writeMarkers(
                BrokerRegistration leader, List<MarkerWrite> writes, Consumer<List<ErrorCode>> callback) {
            List<TopicPartition> partitions =
                    writes.stream().map(MarkerWrite::partition).toList();
            calls.add("broker " + leader.id() + ": " + partitions);
            remoteMarkers.add(() -> callback.accept(partitions.stream()
                    .map(each -> each.equals(at(2)) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE)
                    .toList()));
        }

        @Override
        public void submit(BrokerRegistration coordinator, TxnRequest request, Consumer<TxnResponse> callback) {
            calls.add("coordinator " + coordinator.id());
            submitted.add(request);
            callback.accept(ofCoordinator);
        }

        @Override
        public void submit(TxnRequest request, Consumer<TxnResponse> callback) {
            calls.add("local coordinator");
            submitted.add(request);
            callback.accept(ofCoordinator);
        }

        @Override
        public void find(String transactionalId, Consumer<TxnResponse> callback) {
            callback.accept(located);
        }

        @Override
        public void list(Consumer<TxnResponse> callback) {
            throw new AssertionError("no listing is expected");
        }
    }
}
