package io.tidemark.tiering.store;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The bytes of one put as streams, of which the SDK reads one after the other and closes only some. For one thread. */
final class S3Body implements AutoCloseable {
    private final Call call;
    private final Content content;
    private @Nullable ContentPass pass;
    private @Nullable RuntimeException failure;

    S3Body(Call call, Content content) {
        this.call = call;
        this.content = content;
    }

    /** The value of Content-MD5, by a pass of its own. */
    String md5() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no MD5", e);
        }
        try (ContentPass own = new ContentPass(call, content)) {
            for (ByteBuffer chunk = own.next(); chunk != null; chunk = own.next()) {
                digest.update(chunk);
            }
        }
        return Base64.getEncoder().encodeToString(digest.digest());
    }

    InputStream newStream() {
        close();
        return new InputStream() {
            private @Nullable ByteBuffer chunk = ByteBuffer.allocate(0);

            @Override
            public int read(byte[] target, int offset, int length) {
                while (chunk != null && !chunk.hasRemaining()) {
                    chunk = nextChunk();
                }
                if (chunk == null) {
                    return -1;
                }
                int count = Math.min(length, chunk.remaining());
                chunk.get(target, offset, count);
                return count;
            }

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }
        };
    }

    private @Nullable ByteBuffer nextChunk() {
        try {
            if (pass == null) {
                pass = new ContentPass(call, content);
            }
            return pass.next();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    /** Throws what the content threw, which the SDK would report as a failure of the store. */
    void rethrowFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() {
        if (pass != null) {
            pass.close();
            pass = null;
        }
    }
}
