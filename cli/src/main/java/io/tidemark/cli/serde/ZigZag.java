package io.tidemark.cli.serde;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** The variable-length integers of Avro's lengths and of Confluent's message indexes, which are Protobuf's {@code sint32}. */
final class ZigZag {
    static final int MAX_BYTES = 5;

    private ZigZag() {}

    /** Moves past the number. Returns -1 if there is none. */
    static long read(ByteBuffer in) {
        byte[] start = new byte[Math.min(MAX_BYTES, in.remaining())];
        in.get(in.position(), start);
        CodedInputStream stream = CodedInputStream.newInstance(start);
        try {
            long number = stream.readSInt64();
            in.position(in.position() + stream.getTotalBytesRead());
            return number;
        } catch (IOException e) {
            return -1;
        }
    }

    static void write(ByteBuffer out, int number) {
        CodedOutputStream stream = CodedOutputStream.newInstance(out);
        try {
            stream.writeSInt32NoTag(number);
            stream.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
