package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.MalformedResponseException;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.record.Placeholder;
import io.tidemark.record.RecordBatches;
import io.tidemark.runtime.Randomness;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses pass through the real codec, and one in four is cut, flipped or inflated on the way. */
final class DamagedResponsesTest {
    private static final int SEEDS = Integer.getInteger("tidemark.fuzz.seeds", 60);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldCopyNoWrongRecordAndDeleteNothing(long seed) {
        SeededRandomness random = new SeededRandomness(seed);
        CopyRig rig = new CopyRig();
        ScriptedSource source = rig.source;
        source.topicId = random.nextInt(2) == 0 ? ScriptedSource.TOPIC_ID : Absent.TOPIC_ID;
        source.damage = new Damaging(random);
        rig.copy();
        for (int step = 0; step < 30; step++) {
            write(source, random);
            rig.pass(Duration.ofMillis(300));
            // The same batch may be hit twice in a row. The operator then resumes the mirror.
            assertThat(rig.reports).as("seed %d", seed).allMatch(MirrorReport.Stop.class::isInstance);
            if (!rig.reports.isEmpty()) {
                rig.copy();
            }
        }
        source.damage = new ScriptedSource.Damage() {};
        rig.copy().settle();

        assertThat(rig.reports).as("seed %d", seed).isEmpty();
        assertThat(rig.leader.log().startOffset()).as("seed %d", seed).isZero();
        List<ByteBuffer> copied = new ArrayList<>();
        RecordBatches.of(rig.stored()).forEach(batch -> {
            if (Placeholder.in(batch).isEmpty()) {
                copied.add(batch.bytes());
            }
        });
        assertThat(copied).as("seed %d", seed).isEqualTo(source.batches);
    }

    @Test
    void shouldNotAppendItsLastBatchAgainUnderTheNextOffset() {
        CopyRig rig = new CopyRig();
        rig.source.append(3, 1);
        rig.copy();
        rig.source.isDown = true;
        rig.settle();
        rig.source.append(2, 1);
        rig.source.isDown = false;
        AtomicBoolean hasMoved = moveOnce(rig.source, 2, 3);
        rig.settle();

        assertThat(hasMoved).isTrue();
        assertThat(rig.stored()).isEqualTo(Batches.join(rig.source.batches));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotCloseAGap(int batchesAfterGap) {
        CopyRig rig = new CopyRig();
        rig.source.append(2, 1);
        rig.copy();
        AtomicBoolean hasMoved = moveOnce(rig.source, 6, 2);
        rig.source.endOffset = 6;
        rig.source.append(batchesAfterGap, 1);
        rig.settle();

        assertThat(hasMoved).isTrue();
        assertThat(rig.batches())
                .startsWith("0..0@0", "1..1@0", "-2..5@0", "6..6@0")
                .hasSize(3 + batchesAfterGap);
    }

    @Test
    void shouldNotCloseAGapInAFullResponse() {
        CopyRig rig = new CopyRig();
        rig.link = new MirrorLink("old", "source", rig.link.scope(), 100, false);
        rig.source.batchesPerFetch = 1;
        rig.source.append(2, 1);
        rig.copy().pass(Duration.ofSeconds(10));
        AtomicBoolean hasMoved = moveOnce(rig.source, 6, 2);
        rig.source.endOffset = 6;
        rig.source.append(2, 1);
        rig.pass(Duration.ofSeconds(10));

        assertThat(hasMoved).isTrue();
        assertThat(rig.batches()).containsExactly("0..0@0", "1..1@0", "-2..5@0", "6..6@0", "7..7@0");
    }

    /** The next response that begins with the batch at that offset has another offset for it. */
    private static AtomicBoolean moveOnce(ScriptedSource source, long from, long to) {
        AtomicBoolean hasMoved = new AtomicBoolean();
        source.damage = new ScriptedSource.Damage() {
            @Override
            public <R> R of(Api<?, R> api, int version, R response) {
                if (response instanceof FetchMessages.Response fetched) {
                    ByteBuffer records =
                            fetched.responses().get(0).partitions().get(0).records();
                    if (records.hasRemaining() && records.getLong(0) == from && !hasMoved.getAndSet(true)) {
                        records.putLong(0, to);
                    }
                }
                return response;
            }
        };
        return hasMoved;
    }

    private static void write(ScriptedSource source, Randomness random) {
        if (random.nextInt(4) == 0) {
            source.elect(source.epoch() + 1 + random.nextInt(2));
        }
        if (random.nextInt(4) == 0) {
            source.endOffset += random.nextInt(5);
        }
        source.append(1 + random.nextInt(5), 1 + random.nextInt(3));
        if (random.nextInt(3) == 0) {
            source.add(Batches.inTransaction(source.endOffset, source.epoch(), 9));
            source.add(Batches.marker(source.endOffset, source.epoch(), 9));
        }
    }

    private record Damaging(Randomness random) implements ScriptedSource.Damage {
        @Override
        public <R> R of(Api<?, R> api, int version, R response) {
            ByteBuffer frame = Batches.join(api.writeResponse(1, version, response))
                    .position(Integer.BYTES)
                    .slice();
            int at = random.nextInt(frame.limit());
            switch (random.nextInt(20)) {
                case 0 -> frame.limit(at);
                case 1 -> frame.put(at, (byte) 0x7f);
                case 2, 3, 4 -> frame.put(at, (byte) (frame.get(at) ^ (1 << random.nextInt(Byte.SIZE))));
                default -> {}
            }
            try {
                return api.client().orElseThrow().readResponse(frame, 1, version);
            } catch (MalformedResponseException e) {
                throw new SourceException(SourceException.Kind.MALFORMED, e.getMessage());
            }
        }
    }
}
