package io.tidemark.tiering.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.TopicId;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.wire.store.v1.ManifestObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The names and encodings in a bucket. */
final class FormatTest {
    private static final TierKeys KEYS = new TierKeys(new TopicId(1, 2), 3);
    private static final Writer WRITER = new Writer(7, 12, 255);
    private static final Trailer TRAILER = new Trailer(
            List.of(new Trailer.Block(0, 100, 15, 1_000, -5), new Trailer.Block(100, 50, 20, -1, 6)),
            List.of(new AbortedTxn(9, 4, 25)),
            ByteString.copyFromUtf8("states"),
            List.of(new RestartPoint.Outcome(9, false)));
    private static final Extent PART = new Extent(
            new DataName(10, WRITER, 4, false),
            20,
            150,
            TRAILER.encode().remaining(),
            Envelope.storedCrc(TRAILER.encode()),
            new Extent.Times(1_000, true, 2_000));
    private static final Manifest MANIFEST = new Manifest(
            new MetaName(WRITER, 2),
            false,
            12,
            20,
            List.of(new EpochStart(3, 10), new EpochStart(12, 15)),
            List.of(PART),
            new Manifest.Source("c", "orders", 4, new TreeMap<>(Map.of("retention.ms", "5"))));

    @Test
    void shouldNameObjectsAsDocumented() {
        assertThat(KEYS.of(MANIFEST.name()))
                .isEqualTo(KEYS.topicId() + "/3/meta/0000000007-0000000012-00000000000000ff-000000000002");
        assertThat(KEYS.of(new DataName(10, WRITER, 4, true)))
                .isEqualTo(KEYS.topicId()
                        + "/3/data/00000000000000000010-0000000007-0000000012-00000000000000ff-000000000004.page");
    }

    @Test
    void shouldSortNamesAsTheirText() {
        List<MetaName> ascending = List.of(
                MetaName.claim(new Writer(1, 9, Long.MAX_VALUE)),
                new MetaName(new Writer(1, 10, 0), 9),
                new MetaName(new Writer(1, 10, 0), 10),
                MetaName.claim(Writer.purging(1)),
                MetaName.claim(new Writer(2, 0, 0)));
        List<String> keys = ascending.stream().map(KEYS::of).toList();

        assertThat(ascending).isSorted();
        assertThat(keys).isSorted();
        assertThat(KEYS.metaNames(keys)).isEqualTo(ascending);
    }

    @Test
    void shouldLeaveOutForeignKeys() {
        String own = KEYS.of(PART.name());

        assertThat(KEYS.dataNames(
                        List.of(KEYS.dataPrefix(), own + ".tmp", own.replace("0000000007", "9999999999"), own)))
                .containsExactly(PART.name());
    }

    @Test
    void shouldDecodeWhatItEncodes() {
        Page page = new Page(List.of(PART));

        assertThat(Manifest.decode(KEYS, MANIFEST.name(), MANIFEST.encode(KEYS)))
                .isEqualTo(MANIFEST);
        assertThat(Trailer.decode(PART, TRAILER.encode())).isEqualTo(TRAILER);
        assertThat(Page.decode(page.extent(new DataName(10, WRITER, 5, true)), page.encode()))
                .isEqualTo(page);
        assertThat(LongStream.of(9, 10, 14, 15).mapToInt(MANIFEST::epochAt)).containsExactly(-1, 3, 3, 12);
    }

    @Test
    void shouldRefuseEveryFlippedBitAndEveryCut() {
        refusesChanges(MANIFEST.encode(KEYS), bytes -> Manifest.decode(KEYS, MANIFEST.name(), bytes));
        refusesChanges(TRAILER.encode(), bytes -> Trailer.decode(PART, bytes));
    }

    @Test
    void shouldRefuseAWholeObjectInTheWrongPlace() {
        Trailer other = new Trailer(TRAILER.blocks(), List.of(), ByteString.EMPTY, List.of());

        assertThatThrownBy(
                        () -> Manifest.decode(new TierKeys(KEYS.topicId(), 2), MANIFEST.name(), MANIFEST.encode(KEYS)))
                .hasMessageContaining("another key");
        assertThatThrownBy(() -> Trailer.decode(PART, other.encode()))
                .hasMessageContaining("not the object that the manifest names");
    }

    @Test
    void shouldRefuseAManifestOfALaterVersionOrWithAHole() {
        ByteBuffer later =
                Envelope.wrap(ManifestObject.newBuilder().setVersion(2).build());
        Manifest withHole = new Manifest(MANIFEST.name(), false, 5, 20, List.of(), List.of(PART), MANIFEST.source());

        assertThatThrownBy(() -> Manifest.decode(KEYS, MANIFEST.name(), later)).hasMessageContaining("has version 2");
        assertThatThrownBy(() -> Manifest.decode(KEYS, MANIFEST.name(), withHole.encode(KEYS)))
                .hasMessageContaining("do not cover");
    }

    private static void refusesChanges(ByteBuffer whole, Consumer<ByteBuffer> decode) {
        for (int bit = 0; bit < whole.remaining() * Byte.SIZE; bit++) {
            byte[] bytes = whole.array().clone();
            bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            ByteBuffer cut = whole.slice(0, bit / Byte.SIZE);
            assertThatThrownBy(() -> decode.accept(ByteBuffer.wrap(bytes))).isInstanceOf(StoreException.class);
            assertThatThrownBy(() -> decode.accept(cut)).isInstanceOf(StoreException.class);
        }
    }
}
