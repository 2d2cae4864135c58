package io.tidemark.groups.store;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.Head;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.ShareRecords;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Keys and values of the offsets topic, as docs/storage-format.md describes them. Offsets have Kafka's format, for lag monitors. */
public final class RecordCodec {
    private static final short OFFSET_KEY = 1;
    private static final short HEAD_KEY = 1000;
    private static final short MEMBER_KEY = 1001;
    private static final short BARRIER_KEY = 1002;
    private static final short PENDING_OFFSET_KEY = 1003;
    private static final short ENDED_TRANSACTION_KEY = 1004;
    private static final short TOPIC_LIST_KEY = 1005;
    private static final short MOVED_KEY = 1006;
    private static final short SHARE_STATE_KEY = 1007;
    private static final short SHARE_BASE_KEY = 1008;
    private static final short OFFSET_VALUE = 4;
    private static final short PROTOBUF_VALUE = 0;
    private static final int TOPIC_ID_TAG = 0;
    private static final int TOPIC_ID_BYTES = 16;
    /** Far from the tags that Kafka may add. */
    private static final int LINK_TAG = 10_000;

    private RecordCodec() {}

    /** The key of a record that changes nothing. Its commit proves that its writer still leads the partition. */
    public static ByteBuffer barrierKey() {
        return ByteBuffer.allocate(2).putShort(BARRIER_KEY).flip();
    }

    /** Whether it is the key of a pending offset, or of a transaction's end. Does not move the buffer. */
    public static boolean isOfTransaction(@Nullable ByteBuffer key) {
        if (key == null || key.remaining() < Short.BYTES) {
            return false;
        }
        short version = key.getShort(key.position());
        return version == PENDING_OFFSET_KEY || version == ENDED_TRANSACTION_KEY;
    }

    public static ByteBuffer encode(RecordKey key) {
        byte[] group = key.group().getBytes(StandardCharsets.UTF_8);
        byte[] name = key.name().getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(18 + group.length + name.length);
        switch (key.kind()) {
            case HEAD -> putString(out.putShort(HEAD_KEY), group);
            case TOPIC_LIST -> putString(out.putShort(TOPIC_LIST_KEY), group).putInt(key.partition());
            case MEMBER -> putString(putString(out.putShort(MEMBER_KEY), group), name);
            case OFFSET ->
                putString(putString(out.putShort(OFFSET_KEY), group), name).putInt(key.partition());
            case PENDING_OFFSET ->
                putString(putString(out.putShort(PENDING_OFFSET_KEY), group), name)
                        .putInt(key.partition())
                        .putLong(key.producerId());
            case ENDED_TRANSACTION -> out.putShort(ENDED_TRANSACTION_KEY).putLong(key.producerId());
            case MOVED -> putString(putString(out.putShort(MOVED_KEY), group), name);
            case SHARE_STATE -> putPartition(putString(out.putShort(SHARE_STATE_KEY), group), key.partitionId());
            case SHARE_BASE -> putPartition(putString(out.putShort(SHARE_BASE_KEY), group), key.partitionId());
        }
        return out.flip();
    }

    public static ByteBuffer encode(Value value) {
        if (!(value instanceof Offset offset)) {
            byte[] message = ValueMapper.encode(value);
            return ByteBuffer.allocate(2 + message.length)
                    .putShort(PROTOBUF_VALUE)
                    .put(message)
                    .flip();
        }
        byte[] metadata = offset.metadata().getBytes(StandardCharsets.UTF_8);
        byte[] link = offset.link().getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(50 + metadata.length + link.length);
        out.putShort(OFFSET_VALUE).putLong(offset.offset()).putInt(offset.leaderEpoch());
        putVarint(out, metadata.length + 1);
        out.put(metadata).putLong(offset.commitTimeMs());
        out.put((byte) (offset.isCopied() ? 2 : 1)).put((byte) TOPIC_ID_TAG).put((byte) TOPIC_ID_BYTES);
        out.putLong(offset.topicId().high()).putLong(offset.topicId().low());
        if (offset.isCopied()) {
            putVarint(out, LINK_TAG);
            putVarint(out, link.length);
            out.put(link);
        }
        return out.flip();
    }

    /**
     * Reads a record without moving the buffers.
     *
     * @return null for a barrier, and for a key version that only a later release knows
     * @throws IllegalArgumentException if the record is malformed
     */
    public static @Nullable GroupRecord decode(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
        try {
            RecordKey key = decodeKey(keyBytes.duplicate());
            return key == null
                    ? null
                    : new GroupRecord(key, valueBytes == null ? null : decodeValue(key.kind(), valueBytes.duplicate()));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a key or value is too short", e);
        }
    }

    private static @Nullable RecordKey decodeKey(ByteBuffer in) {
        return switch (in.getShort()) {
            case HEAD_KEY -> RecordKey.head(string(in, in.getShort()));
            case TOPIC_LIST_KEY -> RecordKey.topicList(string(in, in.getShort()), in.getInt());
            case MEMBER_KEY -> RecordKey.member(string(in, in.getShort()), string(in, in.getShort()));
            case OFFSET_KEY ->
                RecordKey.offset(string(in, in.getShort()), new TopicPartition(string(in, in.getShort()), in.getInt()));
            case PENDING_OFFSET_KEY ->
                RecordKey.pendingOffset(
                        string(in, in.getShort()),
                        new TopicPartition(string(in, in.getShort()), in.getInt()),
                        in.getLong());
            case ENDED_TRANSACTION_KEY -> RecordKey.endedTransaction(in.getLong());
            case MOVED_KEY -> RecordKey.moved(string(in, in.getShort()), string(in, in.getShort()));
            case SHARE_STATE_KEY -> RecordKey.shareState(string(in, in.getShort()), partition(in));
            case SHARE_BASE_KEY -> RecordKey.shareBase(string(in, in.getShort()), partition(in));
            default -> null;
        };
    }

    private static Value decodeValue(RecordKey.Kind kind, ByteBuffer in) {
        short version = in.getShort();
        if (version != (kind == RecordKey.Kind.OFFSET ? OFFSET_VALUE : PROTOBUF_VALUE)) {
            throw new IllegalArgumentException("a value has the unknown version " + version);
        }
        if (kind == RecordKey.Kind.OFFSET) {
            return decodeOffset(in);
        }
        Value value = ValueMapper.decode(in);
        if (kindOf(value) != kind) {
            throw new IllegalArgumentException("a value does not match its key");
        }
        return value;
    }

    private static RecordKey.Kind kindOf(Value value) {
        return switch (value) {
            case GroupRecord.PendingOffset _ -> RecordKey.Kind.PENDING_OFFSET;
            case GroupRecord.EndedTransaction _ -> RecordKey.Kind.ENDED_TRANSACTION;
            case GroupRecord.TopicList _ -> RecordKey.Kind.TOPIC_LIST;
            case GroupRecord.Moved _ -> RecordKey.Kind.MOVED;
            case ShareRecords.Progress _ -> RecordKey.Kind.SHARE_STATE;
            case ShareRecords.Base _ -> RecordKey.Kind.SHARE_BASE;
            case Head _ -> RecordKey.Kind.HEAD;
            default -> RecordKey.Kind.MEMBER;
        };
    }

    private static Offset decodeOffset(ByteBuffer in) {
        long offset = in.getLong();
        int leaderEpoch = in.getInt();
        String metadata = string(in, varint(in) - 1);
        long commitTimeMs = in.getLong();
        TopicId topicId = null;
        String link = "";
        for (int fields = varint(in); fields > 0; fields--) {
            int tag = varint(in);
            ByteBuffer field = ByteBuffer.wrap(bytes(in, varint(in)));
            if (tag == TOPIC_ID_TAG) {
                topicId = new TopicId(field.getLong(), field.getLong());
            } else if (tag == LINK_TAG) {
                link = string(field, field.remaining());
            }
        }
        if (topicId == null) {
            throw new IllegalArgumentException("an offset has no topic id");
        }
        return new Offset(offset, leaderEpoch, metadata, commitTimeMs, topicId, link);
    }

    private static void putPartition(ByteBuffer out, PartitionId id) {
        out.putLong(id.topic().high()).putLong(id.topic().low()).putInt(id.partition());
    }

    private static PartitionId partition(ByteBuffer in) {
        return new PartitionId(new TopicId(in.getLong(), in.getLong()), in.getInt());
    }

    private static ByteBuffer putString(ByteBuffer out, byte[] text) {
        return out.putShort((short) text.length).put(text);
    }

    private static String string(ByteBuffer in, int length) {
        return length == 0 ? "" : new String(bytes(in, length), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static void putVarint(ByteBuffer out, int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static int varint(ByteBuffer in) {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a varint is too long");
    }
}
