package io.tidemark.mirror.verify;

import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.Nullable;

/** 64 bits of SHA-256. Not thread-safe. */
final class RecordHash {
    private final MessageDigest digest;
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
    private long hashedBytes;

    RecordHash() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Of all that a consumer sees. */
    long of(LogRecord record) {
        add(record.offset());
        add(record.timestampMs());
        add(record.key());
        add(record.value());
        for (Header header : record.headers()) {
            add(ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8)));
            add(header.value());
        }
        return finish();
    }

    long ofKey(LogRecord record) {
        add(record.key());
        return finish();
    }

    long hashedBytes() {
        return hashedBytes;
    }

    private void add(@Nullable ByteBuffer bytes) {
        add(bytes == null ? -1 : bytes.remaining());
        if (bytes != null) {
            hashedBytes += bytes.remaining();
            digest.update(bytes.duplicate());
        }
    }

    private void add(long value) {
        hashedBytes += Long.BYTES;
        digest.update(number.clear().putLong(value).flip());
    }

    private long finish() {
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
