package io.tidemark.groups.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ClassicHead;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.ConsumerHead;
import io.tidemark.groups.GroupRecord.ConsumerMember;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.Ownership;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupRecord.Subscription;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.SharedTopics;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.wire.store.v1.GroupValue;
import io.tidemark.wire.store.v1.StoredConsumerMember;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RecordCodecTest {
    private static final TopicId TOPIC = new TopicId(0x0102030405060708L, 0x090a0b0c0d0e0f10L);
    private static final RecordKey OFFSET_KEY = RecordKey.offset("gé", new TopicPartition("orders", 7));
    private static final RecordKey HEAD = RecordKey.head("g");
    private static final RecordKey MEMBER = RecordKey.member("g", "m");

    private static String hex(ByteBuffer bytes) {
        return HexFormat.of().formatHex(bytes.array(), 0, bytes.limit());
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    private static Offset offset(String metadata) {
        return new Offset(258, 5, metadata, 1_700_000_000_000L, TOPIC);
    }

    private static SortedSet<String> names(String... names) {
        return new TreeSet<>(List.of(names));
    }

    private static List<GroupRecord> samples() {
        Client client = new Client("client", "/10.0.0.1");
        PartitionId first = new PartitionId(TOPIC, 0);
        PartitionId last = new PartitionId(new TopicId(-1, -2), Integer.MAX_VALUE);
        List<Protocol> protocols = List.of(
                new Protocol("range", new Bytes(new byte[] {1, 2}), names("a")),
                new Protocol("none", Bytes.EMPTY, names()),
                new Protocol("connect", Bytes.EMPTY, null));
        Ownership held =
                new Ownership(4, 3, new TreeMap<>(Map.of(first, 2)), new TreeMap<>(Map.of(last, Integer.MAX_VALUE)));
        return List.of(
                new GroupRecord(HEAD, new ClassicHead(3, "consumer", "range", "m", GroupRecord.NOT_EMPTY)),
                new GroupRecord(HEAD, new ConsumerHead(5, 4, "uniform", -7, 1_000)),
                new GroupRecord(MEMBER, new ClassicMember(client, "i", 10, 20, protocols, new Bytes(new byte[] {3}))),
                new GroupRecord(
                        MEMBER,
                        new ConsumerMember(
                                client,
                                "i",
                                "r",
                                20,
                                new Subscription(names("a"), new ResolvedPattern("b.*", names("b1")), "range"),
                                new TreeSet<>(List.of(first)),
                                held)),
                new GroupRecord(MEMBER, new ClassicMember(client, null, 10, 20, List.of(), Bytes.EMPTY)),
                new GroupRecord(
                        MEMBER,
                        new ConsumerMember(
                                client,
                                null,
                                null,
                                0,
                                new Subscription(names(), ResolvedPattern.NONE, null),
                                new TreeSet<>(),
                                new Ownership(-2, -2, new TreeMap<>(), new TreeMap<>()))),
                new GroupRecord(RecordKey.offset("", new TopicPartition("t", 0)), new Offset(-1, -1, "", 0, TOPIC)),
                new GroupRecord(
                        RecordKey.offset("語".repeat(1024), new TopicPartition("t", 0)), offset("語".repeat(10_000))));
    }

    /** The expected bytes are those of Kafka 4.4's OffsetCommitKey and OffsetCommitValue. */
    @Test
    void shouldKeepTheFormatOfCopiedOffsetsAndOfMoves() {
        Offset copied = new Offset(258, 5, "m", 1, TOPIC, "old");
        RecordKey moved = RecordKey.moved("g", "old");
        String copiedHex =
                "0004000000000000010200000005026d00000000000000010200100102030405060708090a0b0c0d0e0f10904e036f6c64";
        String movedHex = "03ee00016700036f6c64";

        assertThat(hex(RecordCodec.encode(copied))).isEqualTo(copiedHex);
        assertThat(RecordCodec.decode(RecordCodec.encode(OFFSET_KEY), bytes(copiedHex)))
                .isEqualTo(new GroupRecord(OFFSET_KEY, copied));
        assertThat(hex(RecordCodec.encode(moved))).isEqualTo(movedHex);
        for (boolean hadOffsets : List.of(false, true)) {
            String value = hadOffsets ? "00004001" : "00004000";
            assertThat(hex(RecordCodec.encode(new GroupRecord.Moved(hadOffsets))))
                    .isEqualTo(value);
            assertThat(RecordCodec.decode(bytes(movedHex), bytes(value)))
                    .isEqualTo(new GroupRecord(moved, new GroupRecord.Moved(hadOffsets)));
        }
    }

    @Test
    void shouldWriteOffsetsAsKafkaDoes() {
        assertThat(hex(RecordCodec.encode(OFFSET_KEY))).isEqualTo("0001000367c3a900066f726465727300000007");
        assertThat(hex(RecordCodec.encode(offset("meta"))))
                .isEqualTo(
                        "0004000000000000010200000005056d6574610000018bcfe568000100100102030405060708090a0b0c0d0e0f10");
        assertThat(hex(RecordCodec.encode(offset("x".repeat(200))))).startsWith("0004000000000000010200000005c90178");
    }

    /** Later releases must read these bytes. */
    @Test
    void shouldKeepTheFormatOfHeadsAndMembers() {
        assertThat(Stream.of(RecordCodec.encode(HEAD), RecordCodec.encode(MEMBER), RecordCodec.barrierKey())
                        .map(RecordCodecTest::hex))
                .containsExactly("03e8000167", "03e900016700016d", "03ea");
        assertThat(samples().stream().limit(4).map(record -> hex(RecordCodec.encode(record.value()))))
                .containsExactly(
                        "00000a1808031208636f6e73756d65721a0572616e676522016d2801",
                        "00001219080510041a07756e69666f726d21f9ffffffffffffff28d00f",
                        "00001a440a06636c69656e7412092f31302e302e302e311a0169200a281432100a0572616e6765120201021801220161"
                                + "32080a046e6f6e65180132090a07636f6e6e6563743a0103",
                        "0000227c0a06636c69656e7412092f31302e302e302e311a016922017228143201613a03622e2a420262314a0572616e"
                                + "6765521209080706050403020111100f0e0d0c0b0a09580860066a1409080706050403020111100f0e0d0c0b0a092002"
                                + "721e09ffffffffffffffff11feffffffffffffff18ffffffff0720ffffffff07");
    }

    @Test
    void shouldReadWhatItWroteWithinTheSizeThatDecisionsAssume() {
        for (GroupRecord record : samples()) {
            ByteBuffer key = RecordCodec.encode(record.key());
            ByteBuffer value = RecordCodec.encode(record.value());
            assertThat(RecordCodec.decode(key, value)).isEqualTo(record);
            assertThat(RecordCodec.decode(key, null)).isEqualTo(new GroupRecord(record.key(), null));
            assertThat(RecordBatchBuilder.sizeBytesUpperBound(key, value, List.of()))
                    .isLessThanOrEqualTo(record.size());
        }
    }

    @Test
    void shouldKeepTheFormatOfListsOfTopics() {
        GroupRecord list = new GroupRecord(RecordKey.topicList("g", 3), new GroupRecord.TopicList(names("a", "b")));
        assertThat(hex(RecordCodec.encode(list.key()))).isEqualTo("03ed00016700000003");
        assertThat(hex(RecordCodec.encode(list.value()))).isEqualTo("00003a060a01610a0162");
        assertThat(RecordCodec.decode(RecordCodec.encode(list.key()), RecordCodec.encode(list.value())))
                .isEqualTo(list);
    }

    // Fails if: a release that knows no lists would keep a member without topics, or expire the offsets of its topics
    @Test
    void shouldStoreMembersWithListsSoThatAnEarlierReleaseAsksForTheirTopics() throws InvalidProtocolBufferException {
        Client client = new Client("", "");
        SharedTopics list = SharedTopics.reference(3);
        ConsumerMember consumer = new ConsumerMember(
                client,
                null,
                null,
                1,
                new Subscription(list, new ResolvedPattern("b.*", names("b1"), "ann"), null),
                new TreeSet<>(),
                new Ownership(7, 6, new TreeMap<>(), new TreeMap<>()));
        ClassicMember classic = new ClassicMember(
                client, null, 1, 1, List.of(new Protocol("range", new Bytes(new byte[6]), list)), Bytes.EMPTY);

        StoredConsumerMember stored =
                GroupValue.parseFrom(RecordCodec.encode(consumer).position(2)).getConsumerMember();
        assertThat(List.of(stored.getEpoch(), stored.getPreviousEpoch(), stored.getTopicList()))
                .containsExactly(0, 0, 3);
        assertThat(GroupValue.parseFrom(RecordCodec.encode(classic).position(2))
                        .getClassicMember()
                        .getProtocols(0)
                        .getTopicsKnown())
                .isFalse();
        assertThat(RecordCodec.decode(RecordCodec.encode(MEMBER), RecordCodec.encode(consumer))
                        .value())
                .isEqualTo(consumer);
    }

    @Test
    void shouldSkipKeysAndFieldsOfALaterRelease() {
        assertThat(RecordCodec.decode(bytes("03ff0102"), bytes("ff"))).isNull();
        ByteBuffer twoTags = bytes(
                "0004000000000000010200000005056d6574610000018bcfe568000200100102030405060708090a0b0c0d0e0f100702abcd");
        assertThat(RecordCodec.decode(RecordCodec.encode(OFFSET_KEY), twoTags).value())
                .isEqualTo(offset("meta"));
    }

    @Test
    void shouldRefuseMalformedRecords() {
        for (GroupRecord record : samples().subList(0, 7)) {
            ByteBuffer key = RecordCodec.encode(record.key());
            ByteBuffer value = RecordCodec.encode(record.value());
            for (int length = 0; length < value.limit(); length++) {
                assertRefused(key, value.slice(0, length));
            }
            for (int length = 0; length < key.limit(); length++) {
                assertRefused(key.slice(0, length), value);
            }
            assertRefused(key, value.putShort(0, (short) 9));
        }
        assertRefused(
                RecordCodec.encode(MEMBER), RecordCodec.encode(samples().get(0).value()));
    }

    private static void assertRefused(ByteBuffer key, ByteBuffer value) {
        assertThatIllegalArgumentException().isThrownBy(() -> RecordCodec.decode(key, value));
    }

    @Test
    void shouldKeepTheSequenceOfAMembersLastGrant() {
        ConsumerMember member = new ConsumerMember(
                new Client("", ""),
                null,
                null,
                0,
                new Subscription(names(), ResolvedPattern.NONE, null),
                new TreeSet<>(),
                new Ownership(2, 1, new TreeMap<>(), new TreeMap<>(), Long.MAX_VALUE));

        assertThat(RecordCodec.decode(RecordCodec.encode(MEMBER), RecordCodec.encode(member)))
                .isEqualTo(new GroupRecord(MEMBER, member));
    }
}
