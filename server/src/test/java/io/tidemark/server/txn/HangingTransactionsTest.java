package io.tidemark.server.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Finding;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.partition.PartitionView.Role;
import io.tidemark.server.txn.HangingTransactions.Candidate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HangingTransactionsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final OpenWrite WRITE = new OpenWrite(ORDERS, 7);
    private static final List<Candidate> OPEN = List.of(Candidate.ofRecords(WRITE, 100));
    private static final List<Claims> UNKNOWN =
            List.of(new Claims(2, List.of(), List.of()), new Claims(1, List.of(), List.of()));

    private final HangingTransactions hanging = new HangingTransactions();

    @Test
    void shouldReportATransactionThatIsUnknownTwiceInARow() {
        assertThat(hanging.check(OPEN, Map.of(), UNKNOWN, 3)).isEmpty();
        assertThat(hanging.check(OPEN, Map.of(), UNKNOWN, 3))
                .containsExactly(OPEN.get(0).finding());
    }

    @Test
    void shouldNotTakeTwoTransactionsThatEndedDuringTheirChecksForOne() {
        assertThat(hanging.check(OPEN, Map.of(), UNKNOWN, 3)).isEmpty();
        assertThat(hanging.check(List.of(Candidate.ofRecords(WRITE, 200)), Map.of(), UNKNOWN, 3))
                .isEmpty();
    }

    @Test
    void shouldReportNothingWhileACoordinatorIsSilent() {
        List<Claims> partial = List.of(new Claims(2, List.of(), List.of()), Claims.NONE);

        assertThat(hanging.check(OPEN, Map.of(), partial, 3)).isEmpty();
        assertThat(hanging.check(OPEN, Map.of(), partial, 3)).isEmpty();
        assertThat(hanging.check(OPEN, Map.of(), UNKNOWN, 3)).isEmpty();
    }

    @Test
    void shouldReportOnAFollowerWhatTheLeaderDoesNotKnowWhileTheLogGrows() {
        assertThat(checkFollower(150, new StableEnd(ORDERS, 160, 160))).isEmpty();

        assertThat(checkFollower(170, new StableEnd(ORDERS, 180, 180)))
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .endsWith("run: tidemark partition transfer-leader orders/0 3"
                        + " && tidemark txn abort --partition orders/0 --first-offset 100");
    }

    @ParameterizedTest
    @CsvSource({"the leader knows it too, 160, 100", "the follower may lack the marker, 159, 160"})
    void shouldReportNothingOnAFollowerWhen(String reason, long highWatermark, long leadersStableOffset) {
        for (int check = 0; check < 3; check++) {
            assertThat(checkFollower(highWatermark, new StableEnd(ORDERS, leadersStableOffset, 160)))
                    .as(reason)
                    .isEmpty();
        }
    }

    @Test
    void shouldReportNothingOnAFollowerWhoseLeaderNamesNoStableEnd() {
        assertThat(checkFollower(160)).isEmpty();
        assertThat(checkFollower(160)).isEmpty();
    }

    @Test
    void shouldNameAStableEndOnlyOnALeaderWithStableRecords() {
        assertThat(StableEnd.of(ORDERS, view(Role.LEADER, 160), 99)).contains(new StableEnd(ORDERS, 100, 160));
        assertThat(StableEnd.of(ORDERS, view(Role.LEADER, 160), 100)).isEmpty();
        assertThat(StableEnd.of(ORDERS, view(Role.FOLLOWER, 160), 99)).isEmpty();
    }

    @Test
    void shouldClaimOnlyThePartitionsOfTheProducersOpenTransaction() {
        TxnDescription open = new TxnDescription(
                "id", TxnState.ONGOING, new ProducerIdAndEpoch(7, (short) 1), 1_000, 0, TxnFixtures.sorted(ORDERS));
        List<OpenWrite> asked =
                List.of(WRITE, new OpenWrite(ORDERS, 8), new OpenWrite(new TopicPartition("other", 0), 7));

        assertThat(Claims.of(1, List.of(open), asked, List.of()).claimed()).containsExactly(WRITE);
    }

    @Test
    void shouldQuoteAGroupIdInTheCommand() {
        assertThat(Candidate.ofOffset(WRITE, 1, "it's $HOME", ORDERS).finding().text())
                .contains("group seek 'it'\\''s $HOME' --topic orders/0");
    }

    private List<Finding> checkFollower(long highWatermark, StableEnd... leader) {
        return hanging.check(
                List.of(Candidate.ofFollower(WRITE, 100, 3)),
                Map.of(ORDERS, view(Role.FOLLOWER, highWatermark)),
                List.of(new Claims(3, List.of(), List.of(leader))),
                3);
    }

    private static PartitionView view(Role role, long highWatermark) {
        return new PartitionView(role, 1, 1, highWatermark, -1, false, 0, 100, -1);
    }
}
