package io.tidemark.mapping;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.tidemark.record.ByteBufferInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Splits a serialized message into views of its batches and a copy of the rest. Protobuf's parser can view heap arrays only. */
final class BatchesSplitter {
    /** Small, because batches are skipped and not read. */
    private static final int BUFFER_BYTES = 64;

    private static final int MAX_LENGTH_BYTES = 5;

    /** An empty partition grows most in the copy: from two bytes to six. */
    private static final long MAX_GROWTH = 3;

    private final ByteBuffer message;
    private final CodedInputStream input;
    private final List<ByteBuffer> batches = new ArrayList<>(1);
    private ByteBuffer rest = ByteBuffer.allocate(BUFFER_BYTES);

    /**
     * @param rest the message without its batches
     * @param batches of each partition
     */
    record Split(ByteBuffer rest, List<ByteBuffer> batches) {}

    private BatchesSplitter(ByteBuffer message) {
        this.message = message;
        this.input = CodedInputStream.newInstance(new ByteBufferInputStream(message.duplicate()), BUFFER_BYTES);
    }

    /** @param message from 0 to its limit */
    static Split split(ByteBuffer message, int partitionsField, int batchesField) throws IOException {
        return new BatchesSplitter(message).split(partitionsField, batchesField);
    }

    private Split split(int partitionsField, int batchesField) throws IOException {
        var _ = input.pushLimit(message.limit());
        int keptTo = 0;
        while (!input.isAtEnd()) {
            int tag = input.readTag();
            if (is(tag, partitionsField)) {
                keep(keptTo, position());
                partition(batchesField);
                keptTo = position();
            } else {
                skip(tag);
            }
        }
        keep(keptTo, position());
        return new Split(rest.flip(), batches);
    }

    /** If the field of the batches occurs more than once, the last counts, as it does for the parser. */
    private void partition(int batchesField) throws IOException {
        int outer = input.pushLimit(input.readRawVarint32());
        makeRoom(MAX_LENGTH_BYTES);
        int lengthAt = rest.position();
        rest.position(lengthAt + MAX_LENGTH_BYTES);
        int keptTo = position();
        int batchesLength = 0;
        while (!input.isAtEnd()) {
            int at = position();
            int tag = input.readTag();
            if (is(tag, batchesField)) {
                keep(keptTo, at);
                batchesLength = input.readRawVarint32();
                input.skipRawBytes(batchesLength);
                keptTo = position();
            } else {
                skip(tag);
            }
        }
        input.popLimit(outer);
        keep(keptTo, position());
        batches.add(message.slice(keptTo - batchesLength, batchesLength));
        putLength(lengthAt, rest.position() - lengthAt - MAX_LENGTH_BYTES);
    }

    /** A varint of full width, which the parser accepts, since its place was reserved before its value was known. */
    private void putLength(int at, int length) {
        for (int i = 0; i < MAX_LENGTH_BYTES; i++) {
            int continues = i < MAX_LENGTH_BYTES - 1 ? 0x80 : 0;
            rest.put(at + i, (byte) (((length >>> (7 * i)) & 0x7f) | continues));
        }
    }

    private static boolean is(int tag, int field) {
        return WireFormat.getTagFieldNumber(tag) == field
                && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    private void skip(int tag) throws IOException {
        if (!input.skipField(tag)) {
            throw new InvalidProtocolBufferException("the end of a group that has not begun");
        }
    }

    private int position() {
        return input.getTotalBytesRead();
    }

    private void keep(int from, int to) {
        int length = to - from;
        makeRoom(length);
        rest.put(rest.position(), message, from, length).position(rest.position() + length);
    }

    /** Doubles the buffer, but adds no more than the rest of the message can need. */
    private void makeRoom(int bytes) {
        if (rest.remaining() < bytes) {
            int needed = rest.position() + bytes;
            int spare = (int) Math.min(needed, MAX_GROWTH * (message.limit() - position()));
            rest = ByteBuffer.allocate(needed + spare).put(rest.flip());
        }
    }
}
