package io.tidemark.txn;

import static io.tidemark.model.ErrorCode.INVALID_PRODUCER_EPOCH;
import static io.tidemark.model.ErrorCode.INVALID_TXN_STATE;
import static io.tidemark.model.ErrorCode.NONE;
import static io.tidemark.model.ErrorCode.PRODUCER_FENCED;
import static io.tidemark.model.TxnProtocol.V1;
import static io.tidemark.model.TxnProtocol.V2;
import static io.tidemark.txn.TestCoordinator.EXPIRATION_MS;
import static io.tidemark.txn.TestCoordinator.ID;
import static io.tidemark.txn.TestCoordinator.LAST_EPOCH;
import static io.tidemark.txn.TestCoordinator.TIMEOUT_MS;
import static io.tidemark.txn.TestCoordinator.error;
import static io.tidemark.txn.TestCoordinator.granted;
import static io.tidemark.txn.TestCoordinator.partitions;
import static io.tidemark.txn.TestCoordinator.producer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.model.TxnState;
import io.tidemark.txn.TestCoordinator.Attempt;
import io.tidemark.txn.TxnRequest.Abort;
import io.tidemark.txn.TxnRequest.Add;
import io.tidemark.txn.TxnRequest.Init;
import io.tidemark.txn.TxnRequest.Verify;
import io.tidemark.txn.TxnResponse.Added;
import io.tidemark.txn.TxnResponse.Described;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What producers and operators get in each state. */
final class ProtocolTest {
    private final TestCoordinator broker = new TestCoordinator();
    private final ProducerIdAndEpoch first = granted(broker.init(null));

    @Test
    void shouldKeepTheEpochInVersion1() {
        assertThat(first).isEqualTo(producer(100, 0));
        assertThat(error(broker.end(first, V1, false))).as("nothing is open").isEqualTo(INVALID_TXN_STATE);
        assertThat(broker.add(first, V1, 0)).containsExactly(new Added(1));
        assertThat(broker.add(first, V1, 0, 1)).containsExactly(new Added(1));
        assertThat(granted(broker.end(first, V1, true))).isEqualTo(first);
        assertThat(granted(broker.end(first, V1, true))).isEqualTo(first);
        assertThat(error(broker.end(first, V1, false))).isEqualTo(INVALID_TXN_STATE);

        assertThat(broker.add(first, V1, 2)).containsExactly(new Added(2));
        assertThat(granted(broker.end(first, V1, false))).isEqualTo(first);
        assertThat(granted(broker.end(first, V1, false))).isEqualTo(first);
        assertThat(error(broker.end(first, V1, true))).isEqualTo(INVALID_TXN_STATE);

        assertThat(broker.markers())
                .containsExactly(new TxnMarker(first, true, 1, 1), new TxnMarker(first, false, 1, 2));
        assertThat(broker.attempts).extracting(Attempt::partitions).containsExactly(partitions(0, 1), partitions(2));
    }

    // Fails if: Transitions.init() raises the epoch of an inherited producer id
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotGrantAnEpochAgainThatTheLogHasLost(boolean isRecovering) {
        long survivingEnd = broker.batches.lastKey();
        assertThat(granted(broker.init(null))).isEqualTo(producer(100, 1));
        broker.batches.tailMap(survivingEnd, false).clear();
        broker.elect();

        ProducerIdAndEpoch renewed = granted(broker.init(isRecovering ? first : null));

        assertThat(renewed).isEqualTo(producer(101, 1));
        assertThat(broker.add(renewed, V1, 0)).containsExactly(new Added(1));
        assertThat(granted(broker.init(null))).as("once for each load").isEqualTo(producer(101, 3));
    }

    // Fails if: TxnShard.write() forgets that an id is inherited; a replaced producer id is taken for a stranger's
    @Test
    void shouldFenceTheProducerOfAnInheritedId() {
        broker.elect();
        broker.add(first, V2, 0);
        ProducerIdAndEpoch second = granted(broker.end(first, V2, true));
        broker.add(second, V2, 1);

        assertThat(granted(broker.init(null))).isEqualTo(producer(101, 3));

        assertThat(broker.markers())
                .containsExactly(new TxnMarker(second, true, 2, 1), new TxnMarker(producer(100, 2), false, 2, 2));
        assertThat(error(broker.add(second, V2, 1))).isEqualTo(PRODUCER_FENCED);
        assertThat(error(broker.end(second, V2, true))).isEqualTo(PRODUCER_FENCED);
        IntStream.range(0, StoredTxn.MAX_HISTORY).forEach(unused -> broker.init(null));
        assertThat(broker.end(first, V2, true)).containsExactly(TxnResponse.Failed.FORGOTTEN_COMMIT);
        assertThat(error(broker.end(first, V2, true)))
                .as("a commit that is no longer remembered has not failed")
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void shouldVerifyOnlyThePartitionsOfTheOngoingTransaction() {
        Verify verify = new Verify(ID, first, partitions(0));
        assertThat(error(broker.send(verify))).isEqualTo(INVALID_TXN_STATE);
        broker.add(first, V1, 0);
        int batches = broker.batches.size();
        assertThat(broker.send(verify)).containsExactly(new Added(1));
        assertThat(broker.batches).as("it needs no write").hasSize(batches);
        assertThat(error(broker.send(new Verify(ID, first, partitions(0, 1))))).isEqualTo(INVALID_TXN_STATE);

        broker.holdsMarkers = true;
        broker.end(first, V1, true);
        assertThat(error(broker.send(verify))).isEqualTo(INVALID_TXN_STATE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRaiseTheEpochAndRecognizeARepeatedEndInVersion2(boolean commit) {
        broker.holdsMarkers = true;
        broker.add(first, V2, 0);
        ProducerIdAndEpoch second = granted(broker.end(first, V2, commit));
        assertThat(second).isEqualTo(producer(100, 1));
        assertThat(granted(broker.end(first, V2, commit))).as("while prepared").isEqualTo(second);
        broker.finishMarker(0);
        assertThat(granted(broker.end(first, V2, commit))).as("when complete").isEqualTo(second);
        assertThat(error(broker.end(first, V2, !commit))).isEqualTo(INVALID_TXN_STATE);
        assertThat(error(broker.add(first, V2, 1))).isEqualTo(INVALID_PRODUCER_EPOCH);

        assertThat(broker.add(second, V2, 0)).containsExactly(new Added(2));
        assertThat(granted(broker.end(first, V2, commit))).as("delayed").isEqualTo(second);
        assertThat(broker.describe().state()).isEqualTo(TxnState.ONGOING);
        assertThat(broker.markers()).containsExactly(new TxnMarker(second, commit, 1, 1));
    }

    @Test
    void shouldAbortButNotCommitWithNothingOpenInVersion2() {
        assertThat(error(broker.end(first, V2, true))).isEqualTo(INVALID_TXN_STATE);
        ProducerIdAndEpoch second = granted(broker.end(first, V2, false));

        assertThat(second).isEqualTo(producer(100, 1));
        assertThat(granted(broker.end(first, V2, false))).isEqualTo(second);
        assertThat(error(broker.end(second, V2, true))).isEqualTo(INVALID_TXN_STATE);
        assertThat(broker.describe().state()).isEqualTo(TxnState.COMPLETE_ABORT);
        assertThat(broker.add(second, V2, 0)).containsExactly(new Added(2));
        assertThat(broker.markers()).isEmpty();
    }

    @Test
    void shouldLetAProducerSwitchVersions() {
        broker.add(first, V1, 0);
        broker.end(first, V1, true);
        assertThat(error(broker.end(first, V2, true))).as("no copy of that End").isEqualTo(INVALID_TXN_STATE);
        broker.add(first, V2, 0);
        ProducerIdAndEpoch second = granted(broker.end(first, V2, true));
        assertThat(error(broker.end(second, V1, true))).as("nor is this").isEqualTo(INVALID_TXN_STATE);
        broker.add(second, V1, 0);
        broker.end(second, V1, false);

        assertThat(broker.markers())
                .containsExactly(
                        new TxnMarker(first, true, 1, 1),
                        new TxnMarker(second, true, 1, 2),
                        new TxnMarker(second, false, 1, 3));
    }

    @ParameterizedTest
    @EnumSource(TxnProtocol.class)
    void shouldFenceAProducerAndRespondWhenItsAbortIsComplete(TxnProtocol protocol) {
        broker.holdsMarkers = true;
        broker.add(first, protocol, 0);
        List<TxnResponse> init = broker.init(null);
        assertThat(init).isEmpty();
        assertThat(broker.markers()).containsExactly(new TxnMarker(producer(100, 1), false, 1, 1));

        broker.finishMarker(0);
        assertThat(granted(init)).isEqualTo(producer(100, 2));
        broker.holdsMarkers = false;
        commitTransactions(granted(init), 40);

        assertFenced(first, protocol);
        assertThat(broker.count("tidemark.txn.ends", "result", "fenced")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(TxnProtocol.class)
    void shouldConfirmACommitThatIsRepeatedAfterATakeover(TxnProtocol protocol) {
        broker.add(first, protocol, 0);
        ProducerIdAndEpoch next = granted(broker.end(first, protocol, true));
        commitTransactions(granted(broker.init(null)), 40);
        broker.elect();

        assertThat(granted(broker.end(first, protocol, true))).isEqualTo(next);
        assertThat(error(broker.add(next, protocol, 0))).isEqualTo(PRODUCER_FENCED);
        assertThat(error(broker.init(next))).isEqualTo(PRODUCER_FENCED);
    }

    @Test
    void shouldCallTheOutcomeOfAForgottenCommitUnknown() {
        commitTransactions(first, 2);
        assertThat(error(broker.end(first, V2, true)).outcome()).isEqualTo(ErrorCode.Outcome.UNKNOWN);
        assertThat(error(broker.end(producer(100, 3), V2, true)))
                .as("never granted")
                .isEqualTo(PRODUCER_FENCED);

        IntStream.range(0, 40).forEach(i -> broker.init(null));
        assertThat(broker.replay().get(ID).history()).hasSize(StoredTxn.MAX_HISTORY);
        assertThat(error(broker.end(producer(100, 1), V2, true)).outcome()).isEqualTo(ErrorCode.Outcome.UNKNOWN);
    }

    /** KIP-360. */
    @Test
    void shouldGiveARecoveringProducerOneNewEpochHoweverOftenItAsks() {
        broker.add(first, V1, 0);
        ProducerIdAndEpoch next = granted(broker.init(first));
        assertThat(next).isEqualTo(producer(100, 2));
        assertThat(granted(broker.init(first))).isEqualTo(next);

        assertThat(broker.add(next, V1, 0)).containsExactly(new Added(2));
        assertThat(granted(broker.init(first))).isEqualTo(next);
        assertThat(broker.describe().state())
                .as("a delayed copy aborts nothing")
                .isEqualTo(TxnState.ONGOING);

        broker.init(null);
        assertThat(error(broker.init(first))).isEqualTo(PRODUCER_FENCED);
    }

    @Test
    void shouldLetAProducerRecoverThatMissedTheResponseToItsEnd() {
        broker.add(first, V2, 0);
        broker.end(first, V2, true);

        assertThat(granted(broker.init(first))).isEqualTo(producer(100, 2));
        assertThat(error(broker.end(first, V2, true))).isEqualTo(NONE);
    }

    @ParameterizedTest
    @CsvSource({"V1, PRODUCER_FENCED, PRODUCER_FENCED", "V2, INVALID_TXN_STATE, INVALID_PRODUCER_EPOCH"})
    void shouldAbortAfterTheTimeoutAndLetTheProducerRecover(TxnProtocol protocol, ErrorCode ofCommit, ErrorCode ofAdd) {
        broker.add(first, protocol, 0);
        broker.advance(TIMEOUT_MS - 1);
        broker.add(first, protocol, 1);
        broker.clock.shiftWall(Duration.ofDays(-1));
        assertThat(broker.markers()).isEmpty();
        broker.advance(1);

        assertThat(broker.markers()).containsExactly(new TxnMarker(producer(100, 1), false, 1, 1));
        assertThat(error(broker.end(first, protocol, true))).isEqualTo(ofCommit);
        assertThat(error(broker.add(first, protocol, 0))).isEqualTo(ofAdd);
        assertThat(broker.add(granted(broker.init(first)), protocol, 0)).containsExactly(new Added(2));
        assertThat(error(broker.end(first, protocol, true)).outcome()).isEqualTo(ErrorCode.Outcome.FAILED);
        assertThat(broker.count("tidemark.txn.ends", "result", "timed_out")).isEqualTo(1);
    }

    @Test
    void shouldLetAProducerOfVersion2RecoverFromATimeoutByAborting() {
        broker.add(first, V2, 0);
        broker.advance(TIMEOUT_MS);
        assertThat(broker.end(first, V2, true)).containsExactly(TxnResponse.Failed.TIMED_OUT_COMMIT);

        ProducerIdAndEpoch next = granted(broker.end(first, V2, false));
        assertThat(granted(broker.end(first, V2, false))).isEqualTo(next);
        assertThat(error(broker.add(next, V2, 0))).isEqualTo(NONE);
    }

    @Test
    void shouldNotLetATimedOutProducerRecoverAfterATakeover() {
        broker.add(first, V2, 0);
        broker.advance(TIMEOUT_MS);
        broker.init(null);
        assertFenced(first, V2);
    }

    @Test
    void shouldLetAnOperatorAbortAndFence() {
        assertThat(error(broker.send(new Abort("other", false)))).isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
        long startMs = broker.clock.wallMs();
        broker.add(first, V2, 0, 1);
        Described before =
                new Described(new TxnDescription(ID, TxnState.ONGOING, first, TIMEOUT_MS, startMs, partitions(0, 1)));

        assertThat(broker.send(new Abort(ID, true))).containsExactly(before);
        assertThat(broker.markers()).isEmpty();
        assertThat(broker.send(new Abort(ID, false))).containsExactly(before);
        assertThat(broker.send(new Abort(ID, false)))
                .containsExactly(new Described(new TxnDescription(
                        ID, TxnState.COMPLETE_ABORT, producer(100, 1), TIMEOUT_MS, -1, partitions())));

        assertThat(broker.markers()).containsExactly(new TxnMarker(producer(100, 1), false, 1, 1));
        assertFenced(first, V2);
    }

    @Test
    void shouldNotLetAnOperatorAbortACommit() {
        broker.holdsMarkers = true;
        broker.add(first, V2, 0);
        broker.end(first, V2, true);

        assertThat(error(broker.send(new Abort(ID, false)))).isEqualTo(INVALID_TXN_STATE);
        assertThat(broker.describe().state()).isEqualTo(TxnState.PREPARE_COMMIT);
    }

    /** KAFKA-18660. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldChangeTheProducerIdWhenAnEndExhaustsTheEpochs(boolean commit) {
        ProducerIdAndEpoch last = producer(7, LAST_EPOCH);
        broker.startWith(ID, last);
        broker.holdsMarkers = true;
        broker.add(last, V2, 0);

        ProducerIdAndEpoch next = granted(broker.end(last, V2, commit));
        assertThat(next).isEqualTo(producer(101, 0));
        broker.elect();
        assertThat(granted(broker.end(last, V2, commit))).isEqualTo(next);
        ProducerIdAndEpoch marked = producer(7, Short.MAX_VALUE);
        assertThat(broker.markers())
                .containsExactly(new TxnMarker(marked, commit, 2, 42), new TxnMarker(marked, commit, 3, 42));

        broker.finishMarker(0);
        broker.finishMarker(0);
        assertThat(broker.add(next, V2, 0)).containsExactly(new Added(1));
        broker.end(next, V2, true);
        assertThat(granted(broker.end(last, V2, commit))).isEqualTo(next);
    }

    @Test
    void shouldChangeTheProducerIdWhenAnInitExhaustsTheEpochs() {
        ProducerIdAndEpoch last = producer(7, LAST_EPOCH);
        broker.startWith(ID, last);

        assertThat(granted(broker.init(last))).isEqualTo(producer(101, 0));
        assertThat(granted(broker.init(last))).isEqualTo(producer(101, 0));
        assertThat(broker.add(producer(101, 0), V1, 0)).containsExactly(new Added(1));
    }

    /** KAFKA-19367. */
    @ParameterizedTest
    @ValueSource(strings = {"takeover", "init", "timeout and init", "timeout and abort"})
    void shouldAbortInTheLastEpoch(String how) {
        ProducerIdAndEpoch last = producer(7, LAST_EPOCH);
        ProducerIdAndEpoch marked = producer(7, Short.MAX_VALUE);
        broker.startWith(ID, last);
        broker.add(last, V2, 0);
        if (how.startsWith("timeout")) {
            broker.advance(TIMEOUT_MS);
            assertThat(error(broker.add(marked, V2, 0))).isEqualTo(PRODUCER_FENCED);
        }

        List<TxnResponse> responses =
                how.endsWith("abort") ? broker.end(last, V2, false) : broker.init(how.equals("takeover") ? null : last);

        assertThat(granted(responses)).isEqualTo(producer(101, 0));
        assertThat(broker.markers()).containsExactly(new TxnMarker(marked, false, 2, 42));
        assertThat(error(broker.end(last, V2, true)).outcome()).isEqualTo(ErrorCode.Outcome.FAILED);
        assertThat(broker.add(producer(101, 0), V2, 0)).containsExactly(new Added(1));
    }

    @Test
    void shouldExpireAnIdleId() {
        broker.advance(EXPIRATION_MS - 1);
        ProducerIdAndEpoch second = granted(broker.end(first, V2, false));
        broker.advance(EXPIRATION_MS - 1);
        broker.elect();
        assertThat(broker.replay()).containsKey(ID);
        broker.advance(1);

        assertThat(broker.replay()).isEmpty();
        assertThat(broker.gauge("tidemark.txn.memory.bytes")).isZero();
        assertThat(error(broker.add(second, V2, 0))).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(granted(broker.init(second))).isEqualTo(producer(101, 0));
        assertThat(granted(broker.init(second))).isEqualTo(producer(101, 0));
    }

    @Test
    void shouldRefuseBadRequests() {
        assertThat(error(broker.send(new Init("", 1, null)))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error(broker.send(new Init("x".repeat(1025), 1, null)))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(error(broker.send(new Init(ID, 0, null)))).isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(broker.send(new Init(ID, 60_001, null)))).isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(broker.add(producer(5, 0), V1, 0))).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(error(broker.init(producer(5, 0)))).isEqualTo(PRODUCER_FENCED);
        SortedSet<TopicPartition> mixed = partitions(0);
        mixed.add(new TopicPartition("absent", 0));
        assertThat(error(broker.send(new Add(ID, first, mixed, V1)))).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(broker.records).hasSize(1);
        assertThat(error(broker.send(new Init("x".repeat(1024), 60_000, null)))).isEqualTo(NONE);
    }

    private void commitTransactions(ProducerIdAndEpoch start, int count) {
        ProducerIdAndEpoch producer = start;
        for (int i = 0; i < count; i++) {
            broker.add(producer, V2, 0);
            producer = granted(broker.end(producer, V2, true));
        }
    }

    private void assertFenced(ProducerIdAndEpoch producer, TxnProtocol protocol) {
        assertThat(List.of(
                        broker.add(producer, protocol, 0),
                        broker.end(producer, protocol, true),
                        broker.end(producer, protocol, false),
                        broker.init(producer)))
                .extracting(TestCoordinator::error)
                .containsOnly(PRODUCER_FENCED);
    }
}
