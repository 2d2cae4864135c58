package io.tidemark.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.ShareRecords.Base;
import io.tidemark.groups.ShareRecords.Fence;
import io.tidemark.groups.ShareRecords.Progress;
import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.TopicId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SavedStateTest {
    private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 3);
    private static final long SEED = 932;

    private Base base;
    private long sequence;

    /** 1,500 delayed records, as they are after this many milliseconds: each 100 ms one is accepted and another fails. */
    static ShareState scattered(int nowMs) {
        int first = nowMs / 100;
        List<Run> runs = IntStream.range(first, first + 1_500)
                .mapToObj(i ->
                        new Run(1_000L * i, 1_000L * i, 1 + i % 3, Status.AVAILABLE, 100 * (i + 1) - nowMs, "", null))
                .toList();
        return new ShareState(1_000L * (first + 1_500), runs, List.of(new EpochStart(0, 0)), 0);
    }

    /** Checks the record's encoding, and the bound on its size. */
    static Value reread(GroupRecord record) {
        ByteBuffer value = RecordCodec.encode(record.value());
        assertThat((long) value.remaining()).isLessThanOrEqualTo(record.value().size());
        GroupRecord read = RecordCodec.decode(RecordCodec.encode(record.key()), value);
        assertThat(read).isEqualTo(record);
        return read.value();
    }

    /** Returns the bytes of the values that it wrote. */
    private int save(ShareState state) {
        SavedState saved = SavedState.of("orders", new Fence(0, -7, ++sequence), state, base);
        List<GroupRecord> records = saved.records("g", PARTITION, base);
        base = saved.base();
        assertThat(saved.unpack()).as("seed %d, save %d", SEED, sequence).isEqualTo(state);
        return records.stream()
                .filter(record -> record.value() != null)
                .mapToInt(record -> RecordCodec.encode(reread(record)).remaining())
                .sum();
    }

    @Test
    void shouldNotRepeatTheRunsThatOnlyWait() {
        int first = save(scattered(0));
        int later =
                IntStream.rangeClosed(1, 400).map(i -> save(scattered(100 * i))).sum() / 400;

        System.out.println("SavedStateTest: 1,500 runs take " + first + " bytes, and a later save " + later);
        assertThat(first).isLessThan(9_200);
        assertThat(later).isLessThan(first / 10);
        save(ShareState.startingAt(5));
        assertThat(base).isNull();
    }

    @Test
    void shouldGiveBackExactlyWhatWasSaved() {
        Random random = new Random(SEED);
        SortedMap<Long, Run> runs = new TreeMap<>();
        for (int step = 0; step < 500; step++) {
            int elapsedMs = random.nextInt(50);
            runs.replaceAll((first, run) -> new Run(
                    first,
                    run.last(),
                    run.deliveries(),
                    run.status(),
                    Math.max(0, run.delayMs() - elapsedMs),
                    run.holder(),
                    run.dead()));
            int odds = step % 50 == 0 ? 2 : 100;
            runs.values().removeIf(run -> random.nextInt(odds) == 0);
            Stream.generate(() -> randomRun(random))
                    .limit(random.nextInt(20))
                    .forEach(run -> runs.put(run.first(), run));
            ShareState state = new ShareState(Long.MAX_VALUE, List.copyOf(runs.values()), List.of(), step);

            save(state);
        }
    }

    private static Run randomRun(Random random) {
        long first = (long) random.nextInt(500) << (random.nextBoolean() ? 4 : 53);
        Status status = Status.values()[random.nextInt(3)];
        var dead = new ShareState.Dead(
                ShareState.Cause.values()[random.nextInt(2)], new DeadLetters("dlq.a", "", "", false));
        return new Run(
                first,
                first + random.nextInt(16),
                random.nextInt(3),
                status,
                status == Status.AVAILABLE ? random.nextInt(1_000) : 0,
                status == Status.HELD ? "m" + random.nextInt(3) : "",
                status == Status.DEAD ? dead : null);
    }

    @Test
    void shouldSkipNoRecordIfTheBaseIsLost() {
        save(scattered(0));
        Progress progress = SavedState.of("orders", new Fence(0, 5, 1), scattered(700), null)
                .progress();
        ShareState rewound = new ShareState(7_000, List.of(), List.of(new EpochStart(0, 0)), 0);

        assertThat(new SavedState(progress, null).unpack()).isEqualTo(rewound);
        assertThat(new SavedState(progress, base).unpack()).isEqualTo(rewound);
    }

    @Test
    void shouldKeepTheStoredFormat() {
        ByteBuffer key = RecordCodec.encode(RecordKey.shareState("g", PARTITION));
        PackedRuns runs = PackedRuns.of(List.of(
                new Run(300, 301, 1, Status.AVAILABLE, 5, "", null), new Run(303, 303, 2, Status.HELD, 0, "", null)));

        assertThat(HexFormat.of().formatHex(key.array(), 0, key.limit()))
                .isEqualTo("03ef" + "000167" + "0000000000000001" + "0000000000000002" + "00000003");
        assertThat(HexFormat.of().formatHex(runs.packed().toArray())).isEqualTo("ac0201000a" + "01000109");
    }

    @Test
    void shouldRefuseMalformedRunsDuringTheLoad() {
        List<PackedRuns.Label> labels = List.of(new PackedRuns.Label(1, Status.HELD, "", null));
        ByteBuffer key = RecordCodec.encode(RecordKey.shareBase("g", PARTITION));
        for (String hex : List.of("", "000000", "00000100", "00000001", "ffffffffffffffff7f010000", "ff".repeat(12))) {
            ByteBuffer value = RecordCodec.encode(
                    new Base(1, new PackedRuns(labels, new Bytes(HexFormat.of().parseHex(hex)))));

            assertThatThrownBy(() -> RecordCodec.decode(key, value), hex).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
