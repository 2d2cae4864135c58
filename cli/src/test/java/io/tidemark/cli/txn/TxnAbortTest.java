package io.tidemark.cli.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a partition's open transaction of producer 7, epoch 3, counts as hanging. */
final class TxnAbortTest {
    private static TxnDescription transaction(long producerId, TxnState state) {
        return new TxnDescription("app", state, new ProducerIdAndEpoch(producerId, (short) 4), 1, 1, new TreeSet<>());
    }

    private static void check(TransactionList all) {
        TxnAbort.requireHanging("no", new ActiveProducer(new ProducerIdAndEpoch(7, (short) 3), 0, 0, 0, 12), all);
    }

    private static void assertRefused(TransactionList all, String why) {
        assertThatThrownBy(() -> check(all))
                .hasMessageContaining(why)
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.REFUSED));
    }

    @ParameterizedTest
    @EnumSource(names = {"ONGOING", "PREPARE_COMMIT", "PREPARE_ABORT"})
    void shouldRefuseWhileACoordinatorHasItOpenInAnyEpoch(TxnState state) {
        assertRefused(new TransactionList(List.of(transaction(7, state)), List.of(), true), "not hanging");
    }

    @Test
    void shouldRefuseWhileACoordinatorMayBeMissing() {
        assertRefused(new TransactionList(List.of(), List.of("broker 3: no response"), true), "broker 3");
        assertRefused(new TransactionList(List.of(), List.of(), false), "DESCRIBE on topic __transaction_state");
    }

    @Test
    void shouldAllowItOnceTheCoordinatorHasEndedIt() {
        List<TxnDescription> all = List.of(transaction(7, TxnState.COMPLETE_COMMIT), transaction(8, TxnState.ONGOING));

        assertThatCode(() -> check(new TransactionList(all, List.of(), true))).doesNotThrowAnyException();
    }
}
