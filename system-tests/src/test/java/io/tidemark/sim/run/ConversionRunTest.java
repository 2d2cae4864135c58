package io.tidemark.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.sim.Trace;
import io.tidemark.sim.plan.FaultFamily;
import io.tidemark.sim.plan.FaultMix;
import io.tidemark.sim.plan.Mix;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Short runs in which a group has members of both protocols. {@link GroupRunTest} shows that such runs violate nothing. */
final class ConversionRunTest {
    // Fails if: the named check is removed, or GroupWorkload rolls no group
    @ParameterizedTest
    @CsvSource({
        "CONVERSION_KEEPS_REVOKING, ConversionKeepsOwners, 19",
        "CONVERT_WHEN_STABLE, QuietConversion, 10",
        "GUEST_TOLD_OF_FREED, GroupsSettle, 9",
        "LEADERLESS_LOAD_REBALANCES, GroupsSettle, 9"
    })
    void shouldFindAPlantedFault(SafetyRule waived, String check, long recorded) {
        Mix planted = new Mix(
                new TreeSet<>(List.of(FaultFamily.NETWORK)),
                2,
                SafetyRules.without(waived),
                TruncationMode.LEADER_EPOCH,
                1,
                0,
                0,
                0,
                0,
                0);

        boolean isFound = LongStream.range(recorded, recorded + 100)
                .mapToObj(seed -> new SimRun(FaultMix.draw(seed, planted), Trace.OFF).run())
                .anyMatch(result -> result.violated().equals(Optional.of(check)));

        assertThat(isFound).as("%s in 100 seeds from %d", check, recorded).isTrue();
    }
}
