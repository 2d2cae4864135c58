package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.core.runtime.internal.ThreadCounts;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

final class MachineTest {
    private static final Machine LARGE = new Machine(32, 4L << 30, 100_000);

    private static BrokerConfig config(int networkThreads, int ioThreads) {
        ConfigOutcome<BrokerConfig> outcome = BrokerConfig.parse(Map.of(
                "broker.id", "1",
                "log.dirs", "/a,/b",
                "zookeeper.connect", "localhost:2181",
                "num.network.threads", Integer.toString(networkThreads),
                "num.io.threads", Integer.toString(ioThreads)));
        return ((ConfigOutcome.Valid<BrokerConfig>) outcome).config();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # processors, direct MiB, descriptors, network threads, arenas, extra descriptors, warns
             1, 1024, 100000,  2,  1,   0, false
             2,   64,     64,  2,  1,   0, false
             2, 8192, 100000,  2,  1,   0, false
             8, 1024, 100000,  8,  4,  66, false
            32,  256, 100000, 32,  2, 348, false
            64, 8192, 100000, 64, 32, 660, false
            64,  128, 100000, 16,  1, 228, true
            64, 8192,   1024, 14,  7, 210, true
            """)
    void shouldFollowTheProcessorsAsFarAsMemoryAndDescriptorsAllow(ArgumentsAccessor row) {
        Machine machine = new Machine(row.getInteger(0), row.getLong(1) << 20, row.getLong(2));
        BrokerConfig config = config(0, 0);

        assertThat(machine.threads(config).network()).isEqualTo(row.getInteger(3));
        assertThat(machine.arenas(config)).isEqualTo(row.getInteger(4));
        assertThat(machine.extraDescriptors(config)).isEqualTo(row.getInteger(5));
        assertThat(machine.warning(config).isPresent()).isEqualTo(row.getBoolean(6));
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 4", "2, 12, 1", "16, 1, 16", "32, 1, 16", "32, 4, 8", "32, 12, 2", "128, 1, 32"})
    void shouldRunMoreFsyncsAtOnceWhereEveryLogNeedsOne(int processors, int directories, int each) {
        assertThat(ThreadCounts.of(processors).perBusyDirectory(directories)).isEqualTo(each);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 1", "2, 12, 1", "32, 1, 8", "32, 4, 8", "32, 12, 2", "32, 40, 1"})
    void shouldShareTheThreadsForDisksAmongTheDirectories(int processors, int directories, int each) {
        assertThat(ThreadCounts.of(processors).perDirectory(directories)).isEqualTo(each);
    }

    @Test
    void shouldLetEachSettingOverrideItsOwnCount() {
        assertThat(LARGE.threads(config(0, 0))).isEqualTo(new ThreadCounts(32, 32, 16, 8));
        assertThat(LARGE.threads(config(1, 0))).isEqualTo(new ThreadCounts(1, 32, 16, 8));
        assertThat(LARGE.threads(config(0, 1))).isEqualTo(new ThreadCounts(32, 1, 16, 8));
    }

    @Test
    void shouldWarnOfASettingThatLeavesMostProcessorsUnusedOrDoesNotFit() {
        assertThat(LARGE.warning(config(3, 8)).orElseThrow())
                .startsWith("num.network.threads=3 leaves most of the 32 processors unused");
        assertThat(LARGE.warning(config(16, 8))).isEmpty();
        assertThat(LARGE.warning(config(513, 8)).orElseThrow()).contains("set at most 512");
    }

    @Test
    void shouldGiveAnEmbeddedBrokerFewThreadsUnlessItIsTold() {
        assertThat(LARGE.shared().threads(config(0, 0))).isEqualTo(new ThreadCounts(2, 4, 1, 2));
        assertThat(LARGE.shared().warning(config(0, 0))).isEmpty();
        assertThat(LARGE.shared().threads(config(6, 0)).network()).isEqualTo(6);
    }
}
