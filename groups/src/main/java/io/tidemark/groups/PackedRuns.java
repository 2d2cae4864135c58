package io.tidemark.groups;

import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The runs of a queue's state in about five bytes each, a tenth of what they take as objects. share_state.proto has the format. */
public record PackedRuns(List<Label> labels, Bytes packed) {
    private static final int MAX_RUN_BYTES = 9 + 9 + 5 + 5;

    /** What many runs have in common. */
    public record Label(
            int deliveries,
            Status status,
            String holder,
            @Nullable Dead dead) {
        public Label {
            require(deliveries >= 0 && (status == Status.DEAD) == (dead != null));
        }
    }

    /** @throws IllegalArgumentException unless the runs ascend without overlap, and no number is negative */
    public static PackedRuns of(List<Run> runs) {
        List<Label> labels = new ArrayList<>();
        Map<Label, Integer> indexes = new HashMap<>();
        ByteBuffer out = ByteBuffer.allocate(MAX_RUN_BYTES * runs.size());
        long last = -1;
        long delayMs = 0;
        for (Run run : runs) {
            require(run.first() > last && run.last() >= run.first() && run.delayMs() >= 0);
            Label label = new Label(run.deliveries(), run.status(), run.holder(), run.dead());
            int index = indexes.computeIfAbsent(label, first -> labels.size());
            if (index == labels.size()) {
                labels.add(label);
            }
            long change = run.delayMs() - delayMs;
            put(out, run.first() - 1 - last);
            put(out, run.last() - run.first());
            put(out, index);
            put(out, (change << 1) ^ (change >> 63));
            last = run.last();
            delayMs = run.delayMs();
        }
        return new PackedRuns(List.copyOf(labels), new Bytes(Arrays.copyOf(out.array(), out.position())));
    }

    /** @throws IllegalArgumentException if the bytes are malformed */
    public List<Run> unpack() {
        ByteBuffer in = ByteBuffer.wrap(packed.toArray());
        List<Run> runs = new ArrayList<>(packed.size() / 4);
        long last = -1;
        long delayMs = 0;
        while (in.hasRemaining()) {
            long first = last + 1 + get(in);
            require(first > last);
            last = first + get(in);
            long index = get(in);
            long zigzag = get(in);
            delayMs += (zigzag >>> 1) ^ -(zigzag & 1);
            require(last >= first && index < labels.size() && delayMs >= 0 && delayMs <= Integer.MAX_VALUE);
            Label label = labels.get((int) index);
            runs.add(new Run(
                    first, last, label.deliveries(), label.status(), (int) delayMs, label.holder(), label.dead()));
        }
        return runs;
    }

    private static void put(ByteBuffer out, long value) {
        long rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long get(ByteBuffer in) {
        long value = 0;
        byte next = -1;
        for (int shift = 0; next < 0; shift += 7) {
            require(shift < 63 && in.hasRemaining());
            next = in.get();
            value |= (next & 0x7fL) << shift;
        }
        return value;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("the runs of a queue's state are malformed");
        }
    }
}
