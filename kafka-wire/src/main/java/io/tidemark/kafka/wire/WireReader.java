package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one message, in time and memory linear in its size. Every method throws
 * {@link MalformedRequestException} if the frame does not hold such a field.
 */
public final class WireReader {
    /** The most elements that all the arrays of one request may have together. */
    public static final int MAX_ELEMENTS = 100_000;

    /** The most heap that one response may take, by an estimate that errs upwards. Record batches take none. */
    public static final long MAX_RESPONSE_HEAP_BYTES = 128L << 20;

    /** The estimate for a structure, a list or a string, without what it refers to. */
    private static final int OBJECT_BYTES = 72;

    /** The estimate for a boxed number and its place in a list. */
    private static final int ELEMENT_BYTES = 24;

    private final ByteBuffer frame;
    private final int version;
    private final boolean flexible;
    private final String kind;
    private int elementsLeft;
    private long heapBytesLeft;

    private static final class Int8s extends AbstractList<Integer> {
        private final byte[] values;

        Int8s(byte[] values) {
            this.values = values;
        }

        @Override
        public Integer get(int index) {
            return (int) values[index];
        }

        @Override
        public int size() {
            return values.length;
        }
    }

    /** For a request. */
    WireReader(ByteBuffer frame, int version, boolean flexible) {
        this(frame, version, flexible, "request", MAX_ELEMENTS, Long.MAX_VALUE);
    }

    private WireReader(
            ByteBuffer frame, int version, boolean flexible, String kind, int maxElements, long maxHeapBytes) {
        this.kind = kind;
        this.elementsLeft = maxElements;
        this.heapBytesLeft = maxHeapBytes;
        this.frame = frame;
        this.version = version;
        this.flexible = flexible;
    }

    /** Responses have far more elements than requests, so their limit is one of memory. */
    static WireReader ofResponse(ByteBuffer frame, int version, boolean flexible) {
        return new WireReader(frame, version, flexible, "response", Integer.MAX_VALUE, MAX_RESPONSE_HEAP_BYTES);
    }

    /** Whether the message's version is {@code first} or newer. */
    public boolean since(int first) {
        return version >= first;
    }

    public boolean bool() {
        return int8() != 0;
    }

    public int int8() {
        return need(Byte.BYTES).get();
    }

    public int int16() {
        return need(Short.BYTES).getShort();
    }

    public int int32() {
        return need(Integer.BYTES).getInt();
    }

    public long int64() {
        return need(Long.BYTES).getLong();
    }

    public UUID uuid() {
        return new UUID(int64(), int64());
    }

    public KafkaError error() {
        return KafkaError.of(int16());
    }

    /** Skips a response's {@code throttle_time_ms}, which it has from version {@code first}. Brokers enforce that time themselves. */
    public void skipThrottleTime(int first) {
        if (since(first)) {
            int32();
        }
    }

    public String string() {
        return required(nullableString(), "a string");
    }

    /** Invalid UTF-8 becomes U+FFFD, as in Kafka. */
    public @Nullable String nullableString() {
        int length = checked(flexible ? varint() - 1 : int16(), "a string");
        if (length > Short.MAX_VALUE) {
            throw new MalformedRequestException("a string has " + length + " bytes; the limit is " + Short.MAX_VALUE);
        }
        if (length <= 0) {
            return length == 0 ? "" : null;
        }
        charge(OBJECT_BYTES + (long) Character.BYTES * length);
        return new String(copy(length), StandardCharsets.UTF_8);
    }

    /** Returns a copy. */
    public byte[] bytes() {
        ByteBuffer slice = required(nullableRecords(), "a byte array");
        charge(slice.remaining());
        byte[] bytes = new byte[slice.remaining()];
        slice.get(bytes);
        return bytes;
    }

    /** Reads an array of bytes as numbers. They take one byte of heap each, so they do not count towards {@link #MAX_ELEMENTS}. */
    public List<Integer> int8s() {
        return new Int8s(bytes());
    }

    /** Returns a slice of the frame. */
    public @Nullable ByteBuffer nullableRecords() {
        int length = length("a byte array");
        if (length < 0) {
            return null;
        }
        charge(OBJECT_BYTES);
        ByteBuffer slice = frame.slice(frame.position(), length);
        frame.position(frame.position() + length);
        return slice;
    }

    /** Reads an array of numbers or strings. */
    public <T> List<T> array(Function<WireReader, T> element) {
        return required(nullableArray(element), "an array");
    }

    public <T> @Nullable List<T> nullableArray(Function<WireReader, T> element) {
        return elements(element, false);
    }

    /** Reads an array of structures, and skips the tagged fields of each. */
    public <T> List<T> structs(Function<WireReader, T> fields) {
        return required(nullableStructs(fields), "an array");
    }

    public <T> @Nullable List<T> nullableStructs(Function<WireReader, T> fields) {
        return elements(fields, true);
    }

    /** Reads one structure that may be null, and skips its tagged fields. */
    public <T> @Nullable T nullableStruct(Function<WireReader, T> fields) {
        return int8() < 0 ? null : struct(fields);
    }

    /** Reads one structure, and skips its tagged fields. */
    public <T> T struct(Function<WireReader, T> fields) {
        charge(OBJECT_BYTES);
        T value = fields.apply(this);
        skipTags();
        return value;
    }

    /** Reads a tagged field of the current structure; null if it is absent. Call it after all other fields. */
    public <T> @Nullable T tag(int number, Function<WireReader, T> value) {
        int start = frame.position();
        int limit = frame.limit();
        T found = null;
        for (int left = flexible ? varint() : 0; left > 0 && found == null; left--) {
            int tag = varint();
            int size = checked(varint(), "a tagged field");
            if (tag == number) {
                frame.limit(frame.position() + size);
                found = value.apply(this);
            } else {
                frame.position(frame.position() + size);
            }
        }
        frame.limit(limit).position(start);
        return found;
    }

    void skipTags() {
        if (!flexible) {
            return;
        }
        int count = varint();
        for (int i = 0; i < count; i++) {
            varint(); // The tag.
            int size = checked(varint(), "a tagged field");
            frame.position(frame.position() + size);
        }
    }

    private <T> @Nullable List<T> elements(Function<WireReader, T> element, boolean tagged) {
        int count = length("an array");
        if (count <= 0) {
            return count == 0 ? List.of() : null;
        }
        if (count > elementsLeft) {
            throw new MalformedRequestException("the request has more than " + MAX_ELEMENTS + " array elements");
        }
        elementsLeft -= count;
        charge(OBJECT_BYTES + (long) ELEMENT_BYTES * count);
        // The count is only the sender's claim, so the list grows with what is really there.
        List<T> elements = new ArrayList<>(1);
        for (int i = 0; i < count; i++) {
            elements.add(tagged ? struct(element) : element.apply(this));
        }
        return Collections.unmodifiableList(elements);
    }

    private void charge(long heapBytes) {
        heapBytesLeft -= heapBytes;
        if (heapBytesLeft < 0) {
            throw new MalformedRequestException(
                    "the response would take more than " + (MAX_RESPONSE_HEAP_BYTES >> 20) + " MiB of heap");
        }
    }

    private int length(String what) {
        return checked(flexible ? varint() - 1 : int32(), what);
    }

    /** A length of -1 stands for null. */
    private int checked(int length, String what) {
        if (length < -1 || length > frame.remaining()) {
            throw new MalformedRequestException(
                    what + " has length " + length + ", but " + frame.remaining() + " bytes are left");
        }
        return length;
    }

    /** Never negative. */
    private int varint() {
        long value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            int next = int8();
            value |= (next & 0x7fL) << shift;
            if (next >= 0 && value <= Integer.MAX_VALUE) {
                return (int) value;
            }
        }
        throw new MalformedRequestException("a varint has more than 31 bits");
    }

    private byte[] copy(int length) {
        byte[] bytes = new byte[length];
        frame.get(bytes);
        return bytes;
    }

    private ByteBuffer need(int bytes) {
        if (frame.remaining() < bytes) {
            throw new MalformedRequestException("the frame ends before the " + kind + " does");
        }
        return frame;
    }

    private static <T> T required(@Nullable T value, String what) {
        if (value == null) {
            throw new MalformedRequestException(what + " that is required is null");
        }
        return value;
    }
}
