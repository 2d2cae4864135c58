package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import io.tidemark.txn.TxnResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TxnIdPatternsTest {
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final TxnIdPatterns patterns = new TxnIdPatterns(worker::add);
    private final List<TxnResponse> responses = new ArrayList<>();

    @Test
    void shouldMatchWholeIdsOnTheWorker() {
        patterns.filter(Caller.ANONYMOUS, "pay-\\d", listOf("pay-1", "pay-12", "repay-1"), responses::add);
        assertThat(responses).isEmpty();

        worker.remove().run();

        assertThat(responses).containsExactly(new TxnResponse.Listed(listOf("pay-1")));
        assertThat(worker).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[", "(?=a)", "((a{1000}){1000}){1000}"})
    void shouldRefuseAPatternThatIsInvalidOrTooComplex(String regex) {
        patterns.filter(Caller.ANONYMOUS, regex, List.of(), responses::add);
        worker.remove().run();

        assertThat(responses).extracting("error").containsExactly(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void shouldGiveTheWorkerOneListAtATimeAndMakeRoomForAnotherPrincipal() {
        for (int i = 0; i < TxnIdPatterns.MAX_QUEUED; i++) {
            patterns.filter(Caller.ANONYMOUS, "a", listOf("a"), responses::add);
        }
        patterns.filter(Caller.of(new Principal("bob"), null, why -> {}), "b", listOf("b"), responses::add);
        assertThat(responses).extracting("error").containsExactly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

        for (int i = 0; i < TxnIdPatterns.MAX_QUEUED; i++) {
            assertThat(worker).hasSize(1);
            worker.remove().run();
        }

        assertThat(worker).isEmpty();
        assertThat(responses)
                .hasSize(TxnIdPatterns.MAX_QUEUED + 1)
                .element(2)
                .isEqualTo(new TxnResponse.Listed(listOf("b")));
    }

    private static List<TxnDescription> listOf(String... ids) {
        var producer = new ProducerIdAndEpoch(1, (short) 0);
        return Stream.of(ids)
                .map(id -> new TxnDescription(id, TxnState.EMPTY, producer, 1, 1, new TreeSet<>()))
                .toList();
    }
}
