package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.Header;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class InputRecordTest {
    private final InputRecord record = new InputRecord();

    @Test
    void shouldShareNoBytesWithItsBatchOnceDetached() {
        byte[] batch = {1, 2, 3};
        record.key = ByteBuffer.wrap(batch, 0, 1);
        record.value = ByteBuffer.wrap(batch, 1, 1);
        record.headers.add(new Header("a", ByteBuffer.wrap(batch, 2, 1)));
        record.headers.add(new Header("b", null));

        assertThat(record.detach()).isTrue();
        Arrays.fill(batch, (byte) 0);

        assertThat(record.key).isEqualTo(ByteBuffer.wrap(new byte[] {1}));
        assertThat(record.value).isEqualTo(ByteBuffer.wrap(new byte[] {2}));
        assertThat(record.headers)
                .containsExactly(new Header("a", ByteBuffer.wrap(new byte[] {3})), new Header("b", null));
    }

    @Test
    void shouldNotCopyALargeRecord() {
        record.value = ByteBuffer.allocate(InputRecord.MAX_DETACHED_BYTES);
        assertThat(record.detach()).isTrue();

        record.headers.add(new Header("", null));
        assertThat(record.detach()).isFalse();
    }
}
