package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.tidemark.cli.support.Output;
import io.tidemark.client.producer.ProducerRecord;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProducePreviewTest {
    private static String preview(ByteBuffer value, Output.Format format) {
        StringWriter text = new StringWriter();
        ProducePreview preview = new ProducePreview(new TargetTopic("t", 1, Integer.MAX_VALUE, false), List.of());
        preview.add(new ProducerRecord("t", 0, 0L, null, value, List.of()));
        preview.report(new Output(format, Output.Headers.SHOWN, new PrintWriter(text), new PrintWriter(text)));
        return text.toString();
    }

    @Test
    void shouldCutTextOnlyForPeople() {
        String text = "€".repeat(1_000);

        assertThat(preview(UTF_8.encode(text), Output.Format.table))
                .contains("3000 bytes, text " + "€".repeat(200) + "...");
        assertThat(preview(UTF_8.encode(text), Output.Format.json)).contains(text);
    }

    @Test
    void shouldNotCopyALargeValueToShowItsStart() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuffer value = ByteBuffer.allocate(16 << 20);
        long before = threads.getCurrentThreadAllocatedBytes();

        String shown = preview(value, Output.Format.table);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(value.capacity());
        assertThat(shown).contains("16777216 bytes, hex 0000");
    }
}
