package io.tidemark.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.bench.compare.Compare;
import io.tidemark.bench.costs.CostCompare;
import io.tidemark.bench.flood.FloodCompare;
import io.tidemark.bench.groups.GroupCompare;
import io.tidemark.bench.logs.LogCompare;
import io.tidemark.bench.mirror.MirrorCompare;
import io.tidemark.bench.opening.LogOpen;
import io.tidemark.bench.pauses.LogPauses;
import io.tidemark.bench.queues.QueueCompare;
import io.tidemark.bench.silence.SilenceCompare;
import io.tidemark.bench.tiering.TieringCompare;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class VersionOptionTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                Compare.class,
                CostCompare.class,
                FloodCompare.class,
                GroupCompare.class,
                LogCompare.class,
                LogOpen.class,
                LogPauses.class,
                MirrorCompare.class,
                QueueCompare.class,
                SilenceCompare.class,
                TieringCompare.class
            })
    void shouldPrintAVersion(Class<?> command) {
        StringWriter out = new StringWriter();

        int status = new CommandLine(command).setOut(new PrintWriter(out)).execute("-V");

        assertThat(status).isZero();
        assertThat(out.toString().lines()).containsExactly("built from this repository");
    }
}
