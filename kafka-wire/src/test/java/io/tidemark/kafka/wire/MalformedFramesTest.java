package io.tidemark.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.tidemark.kafka.wire.messages.Apis;
import io.tidemark.kafka.wire.messages.DeleteTopicsMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever a frame holds, it is read or refused with bounded time and memory. */
final class MalformedFramesTest {
    private static final long SEED = Long.getLong("tidemark.seed", 896);
    private static final int FRAMES = Integer.getInteger("tidemark.fuzz.frames", 10_000);
    private static final int MUTANTS_PER_REQUEST = 20;

    /** Reading a frame allocates at most this multiple of its size, plus {@link #FIXED_BYTES}. Garbage counts. */
    private static final int ALLOCATION_FACTOR = 100;

    private static final int FIXED_BYTES = 2048;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Extreme lengths as int16, int32 and varint, among them 99,999, which the limit on elements lets pass. */
    private static final List<String> LENGTHS = List.of(
            "7fff",
            "8000",
            "ffff",
            "7fffffff",
            "80000000",
            "ffffffff",
            "0001869f",
            "00",
            "a08d06",
            "ffffffff07",
            "ffffffff0f",
            "ffffffffff");

    private final Random random = new Random(SEED);

    @Test
    void shouldReadOrRefuseDamagedFrames() {
        System.out.println("-Dtidemark.seed=" + SEED);
        RandomMessages messages = new RandomMessages(random);
        int refused = 0;
        for (int done = 0; done < FRAMES; done += MUTANTS_PER_REQUEST) {
            Api<?, ?> api = Apis.ALL.get(random.nextInt(Apis.ALL.size()));
            int version = random.nextInt(api.minVersion(), api.maxVersion() + 1);
            byte[] valid =
                    Frames.request(messages.request(api, version), version).array();
            assertThat(isRefused(api, Arrays.copyOf(valid, random.nextInt(valid.length))))
                    .as("a truncated frame is refused")
                    .isTrue();
            for (int i = 1; i < MUTANTS_PER_REQUEST; i++) {
                refused += isRefused(api, damage(valid)) ? 1 : 0;
            }
        }
        assertThat(refused).as("both outcomes are common").isBetween(FRAMES / 10, FRAMES * 9 / 10);
    }

    @Test
    void shouldReadOrRefuseDamagedResponses() {
        System.out.println("-Dtidemark.seed=" + SEED);
        RandomMessages messages = new RandomMessages(random);
        List<Api<?, ?>> apis = KafkaCompatibilityTest.clientApis();
        int refused = 0;
        for (int done = 0; done < FRAMES; done += MUTANTS_PER_REQUEST) {
            Api<?, ?> api = apis.get(random.nextInt(apis.size()));
            int version = random.nextInt(api.minVersion(), api.maxVersion() + 1);
            byte[] valid =
                    Frames.response(messages.response(api, version), version).array();
            Consumer<ByteBuffer> reader = frame -> Frames.readResponse(api, version, frame);
            for (int length : List.of(random.nextInt(valid.length), valid.length + random.nextInt(1, 100))) {
                assertThat(isRefused(api, Arrays.copyOf(valid, length), reader, MalformedResponseException.class))
                        .as("%d bytes in place of %d are refused", length, valid.length)
                        .isTrue();
            }
            for (int i = 1; i < MUTANTS_PER_REQUEST; i++) {
                refused += isRefused(api, damage(valid), reader, MalformedResponseException.class) ? 1 : 0;
            }
        }
        assertThat(refused).as("both outcomes are common").isBetween(FRAMES / 10, FRAMES * 9 / 10);
    }

    /** The most objects for the fewest bytes: names of one byte that is not UTF-8. */
    @Test
    void shouldBoundTheMemoryOfTheDensestRequest() {
        List<String> names = Collections.nCopies(WireReader.MAX_ELEMENTS, "~");
        byte[] frame = Frames.request(new DeleteTopicsRequestData().setTopicNames(names), 5)
                .array();
        for (int i = 0; i < frame.length; i++) {
            frame[i] = frame[i] == '~' ? (byte) 0xff : frame[i];
        }
        assertThat(isRefused(DeleteTopicsMessages.API, frame)).isFalse();
    }

    /** Kafka's own reader takes seconds for a hundredth of this. */
    @Test
    @Timeout(5)
    void shouldReadOneTopicNameRepeatedInLinearTime() {
        assertThat(ProduceMessages.API
                        .readRequest(produce(WireReader.MAX_ELEMENTS, 0), 3)
                        .topicData())
                .hasSize(WireReader.MAX_ELEMENTS)
                .containsOnly(new ProduceMessages.Topic("t", List.of()));
    }

    @Test
    void shouldLimitTheElementsOfAllArraysTogether() {
        assertThat(ProduceMessages.API.readRequest(produce(1000, 99), 3).topicData())
                .hasSize(1000);
        for (ByteBuffer frame : List.of(produce(WireReader.MAX_ELEMENTS + 1, 0), produce(1000, 100))) {
            assertThatThrownBy(() -> ProduceMessages.API.readRequest(frame, 3))
                    .isInstanceOf(MalformedRequestException.class)
                    .hasMessage("the request has more than 100000 array elements");
        }
    }

    /** The body of a Produce of version 3, in which every topic is named "t". */
    private static ByteBuffer produce(int topics, int partitions) {
        ByteBuffer body = ByteBuffer.allocate(12 + topics * (7 + 8 * partitions));
        body.putShort((short) -1).putShort((short) 1).putInt(1000).putInt(topics);
        for (int i = 0; i < topics; i++) {
            body.putShort((short) 1).put((byte) 't').putInt(partitions).put(new byte[8 * partitions]);
        }
        return body.flip();
    }

    private byte[] damage(byte[] valid) {
        byte[] frame = valid.clone();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int at = random.nextInt(frame.length);
            if (random.nextBoolean()) {
                frame[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            } else {
                byte[] length = HexFormat.of().parseHex(LENGTHS.get(random.nextInt(LENGTHS.size())));
                System.arraycopy(length, 0, frame, at, Math.min(length.length, frame.length - at));
            }
        }
        return frame;
    }

    private static boolean isRefused(Api<?, ?> api, byte[] request) {
        return isRefused(api, request, frame -> Frames.read(api, frame), MalformedRequestException.class);
    }

    /** Fails on any other exception, and on too much allocation. */
    private static boolean isRefused(Api<?, ?> api, byte[] frame, Consumer<ByteBuffer> reader, Class<?> refusal) {
        // The first reading may load classes, so the second is measured.
        throwsMalformed(api, frame, reader, refusal);
        long before = THREADS.getCurrentThreadAllocatedBytes();
        boolean refused = throwsMalformed(api, frame, reader, refusal);
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        assertThat(allocated)
                .as("bytes allocated for %s of %d bytes", api, frame.length)
                .isLessThanOrEqualTo((long) ALLOCATION_FACTOR * frame.length + FIXED_BYTES);
        return refused;
    }

    private static boolean throwsMalformed(Api<?, ?> api, byte[] frame, Consumer<ByteBuffer> reader, Class<?> refusal) {
        try {
            reader.accept(ByteBuffer.wrap(frame));
            return false;
        } catch (RuntimeException e) {
            if (refusal.isInstance(e)) {
                return true;
            }
            throw new AssertionError(api + " " + HexFormat.of().formatHex(frame), e);
        }
    }
}
