package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the fields of one message into a list of buffers. Record batches become pieces of their own. */
public final class WireWriter {
    private static final int FIRST_BUFFER_BYTES = 256;
    private static final int MAX_BUFFER_BYTES = 64 * 1024;

    private final int version;
    private final boolean flexible;
    private final int throttleTimeMs;
    private final List<ByteBuffer> pieces = new ArrayList<>();
    private final List<Tag> tags = new ArrayList<>();
    private ByteBuffer buffer = ByteBuffer.allocate(FIRST_BUFFER_BYTES);
    private int pieceStart;
    private int size;

    private record Tag(int number, WireWriter value) {}

    WireWriter(int version, boolean flexible, int throttleTimeMs) {
        this.throttleTimeMs = throttleTimeMs;
        this.version = version;
        this.flexible = flexible;
    }

    /** Whether the message's version is {@code first} or newer. */
    public boolean since(int first) {
        return version >= first;
    }

    public WireWriter bool(boolean value) {
        return int8(value ? 1 : 0);
    }

    public WireWriter int8(int value) {
        room(Byte.BYTES).put((byte) value);
        return this;
    }

    public WireWriter int16(int value) {
        room(Short.BYTES).putShort((short) value);
        return this;
    }

    public WireWriter int32(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    public WireWriter int64(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    public WireWriter uuid(UUID value) {
        return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
    }

    /** Writes a topic's id from version {@code firstWithId} on, and its name before. */
    public WireWriter topic(String name, UUID id, int firstWithId) {
        return since(firstWithId) ? uuid(id) : string(name);
    }

    public WireWriter error(KafkaError error) {
        return int16(error.code());
    }

    /** Writes the response's {@code throttle_time_ms}. */
    public WireWriter throttleTime() {
        return int32(throttleTimeMs);
    }

    public WireWriter string(String value) {
        return nullableString(value);
    }

    /** Truncates a string to the 32,767 bytes that clients accept, between two characters. */
    public WireWriter nullableString(@Nullable String value) {
        if (value == null) {
            return flexible ? varint(0) : int16(-1);
        }
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(utf8.length, Short.MAX_VALUE);
        while (length < utf8.length && (utf8[length] & 0xc0) == 0x80) {
            length--;
        }
        (flexible ? varint(length + 1) : int16(length)).room(length).put(utf8, 0, length);
        return this;
    }

    public WireWriter bytes(byte[] value) {
        length(value.length).room(value.length).put(value);
        return this;
    }

    /** Neither copies {@code batches} nor moves its position. */
    public WireWriter records(ByteBuffer batches) {
        length(batches.remaining());
        if (batches.hasRemaining()) {
            endPiece();
            addPiece(batches.slice());
        }
        return this;
    }

    /** Leaves a gap for batches that the transport sends from a file. The empty {@code standIn} itself becomes the piece at their place. */
    public WireWriter recordsInFile(ByteBuffer standIn, int sizeBytes) {
        length(sizeBytes);
        endPiece();
        addPiece(standIn);
        size = Math.addExact(size, sizeBytes);
        return this;
    }

    public WireWriter int32s(List<Integer> values) {
        length(values.size());
        values.forEach(this::int32);
        return this;
    }

    public WireWriter int64s(List<Long> values) {
        length(values.size());
        values.forEach(this::int64);
        return this;
    }

    public WireWriter strings(List<String> values) {
        length(values.size());
        values.forEach(this::string);
        return this;
    }

    public WireWriter nullableStrings(@Nullable List<String> values) {
        return values == null ? length(-1) : strings(values);
    }

    /** The element of a list for which this version has a single field; throws {@link IllegalArgumentException} unless there is one. */
    public <T> T only(List<T> values) {
        if (values.size() != 1) {
            throw new IllegalArgumentException("version " + version + " takes one element, not " + values.size());
        }
        return values.getFirst();
    }

    /** Writes a structure: its fields, then its tagged fields. */
    public <T> WireWriter struct(T value, BiConsumer<T, WireWriter> fields) {
        fields.accept(value, this);
        endStruct();
        return this;
    }

    public <T> WireWriter nullableStruct(@Nullable T value, BiConsumer<T, WireWriter> fields) {
        return value == null ? int8(-1) : int8(1).struct(value, fields);
    }

    public <T> WireWriter structs(List<T> values, BiConsumer<T, WireWriter> fields) {
        length(values.size());
        for (T value : values) {
            struct(value, fields);
        }
        return this;
    }

    public <T> WireWriter nullableStructs(@Nullable List<T> values, BiConsumer<T, WireWriter> fields) {
        return values == null ? length(-1) : structs(values, fields);
    }

    /** Adds a tagged field to the current structure. Call it after all other fields, with ascending numbers. */
    public void tag(int number, Consumer<WireWriter> value) {
        WireWriter out = new WireWriter(version, flexible, throttleTimeMs);
        value.accept(out);
        tags.add(new Tag(number, out));
    }

    void endStruct() {
        if (flexible) {
            varint(tags.size());
            for (Tag tag : tags) {
                List<ByteBuffer> value = tag.value.finish();
                varint(tag.number).varint(tag.value.size);
                value.forEach(piece -> room(piece.remaining()).put(piece));
            }
        }
        tags.clear();
    }

    List<ByteBuffer> finish() {
        endPiece();
        return pieces;
    }

    /** The bytes of all pieces, once {@link #finish} was called. */
    int size() {
        return size;
    }

    private WireWriter length(int length) {
        return flexible ? varint(length + 1) : int32(length);
    }

    private WireWriter varint(int value) {
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            int8(rest | 0x80);
        }
        return int8(rest);
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            endPiece();
            buffer = ByteBuffer.allocate(Math.max(bytes, Math.min(4 * buffer.capacity(), MAX_BUFFER_BYTES)));
            pieceStart = 0;
        }
        return buffer;
    }

    private void endPiece() {
        if (buffer.position() > pieceStart) {
            addPiece(buffer.slice(pieceStart, buffer.position() - pieceStart));
            pieceStart = buffer.position();
        }
    }

    private void addPiece(ByteBuffer piece) {
        size = Math.addExact(size, piece.remaining());
        pieces.add(piece);
    }
}
