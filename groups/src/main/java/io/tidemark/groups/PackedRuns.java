package io.tidemark.groups;

import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.ShareState.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The runs of a queue's state in about five bytes each, a tenth of what they take as objects. share_state.proto has the format. */
public record PackedRuns(List<Label> labels, Bytes packed) {
    private static final int MAX_RUN_BYTES = 9 + 9 + 5 + 5;
    private static final int USUAL_RUN_BYTES = 6;

    /** What many runs have in common. */
    public record Label(
            int deliveries,
            Status status,
            String holder,
            @Nullable Dead dead) {
        public Label {
            require(deliveries >= 0 && (status == Status.DEAD) == (dead != null));
        }

        private boolean fits(Run run) {
            return deliveries == run.deliveries()
                    && status == run.status()
                    && holder.equals(run.holder())
                    && Objects.equals(dead, run.dead());
        }
    }

    /** @throws IllegalArgumentException unless the runs ascend without overlap, and no number is negative */
    public static PackedRuns of(List<Run> runs) {
        List<Label> labels = new ArrayList<>();
        Map<Label, Integer> indexes = new HashMap<>();
        byte[] out = new byte[USUAL_RUN_BYTES * runs.size() + MAX_RUN_BYTES];
        int at = 0;
        int index = -1;
        long last = -1;
        long delayMs = 0;
        for (Run run : runs) {
            require(run.first() > last && run.last() >= run.first() && run.delayMs() >= 0);
            // Most runs have the label of the one before, and hashing it would cost more than all the rest.
            if (index < 0 || !labels.get(index).fits(run)) {
                Label label = new Label(run.deliveries(), run.status(), run.holder(), run.dead());
                index = indexes.computeIfAbsent(label, first -> labels.size());
                if (index == labels.size()) {
                    labels.add(label);
                }
            }
            if (out.length - at < MAX_RUN_BYTES) {
                out = Arrays.copyOf(out, 2 * out.length);
            }
            long change = run.delayMs() - delayMs;
            at = put(out, at, run.first() - 1 - last);
            at = put(out, at, run.last() - run.first());
            at = put(out, at, index);
            at = put(out, at, (change << 1) ^ (change >> 63));
            last = run.last();
            delayMs = run.delayMs();
        }
        return new PackedRuns(List.copyOf(labels), new Bytes(Arrays.copyOf(out, at)));
    }

    /** @throws IllegalArgumentException if the bytes are malformed */
    public List<Run> unpack() {
        List<Run> runs = new ArrayList<>(packed.size() / 4);
        Cursor cursor = new Cursor(this);
        while (cursor.next()) {
            runs.add(cursor.run());
        }
        return runs;
    }

    /** Reads the runs in order, without an object for each. It begins before the first, and stays at the last. */
    static final class Cursor {
        private final List<Label> labels;
        private final byte[] in;
        private int at;
        private int index = -1;
        private long first = -1;
        private long last = -1;
        private long label;
        private long delayMs;

        Cursor(PackedRuns runs) {
            labels = runs.labels();
            in = runs.packed().toArray();
        }

        private boolean next() {
            if (at == in.length) {
                return false;
            }
            index++;
            first = last + 1 + get();
            require(first > last);
            last = first + get();
            label = get();
            long zigzag = get();
            delayMs += (zigzag >>> 1) ^ -(zigzag & 1);
            require(last >= first && label < labels.size() && delayMs >= 0 && delayMs <= Integer.MAX_VALUE);
            return true;
        }

        /** Moves on to the first run that does not begin below the offset, and returns whether there is one. */
        boolean seek(long offset) {
            while (first < offset) {
                if (!next()) {
                    return false;
                }
            }
            return true;
        }

        /** Seeks the run, and returns whether it is there, whatever its delay. */
        boolean find(Run run) {
            return seek(run.first())
                    && first == run.first()
                    && last == run.last()
                    && labels.get((int) label).fits(run);
        }

        int index() {
            return index;
        }

        int delayMs() {
            return (int) delayMs;
        }

        private Run run() {
            Label of = labels.get((int) label);
            return new Run(first, last, of.deliveries(), of.status(), delayMs(), of.holder(), of.dead());
        }

        private long get() {
            require(at < in.length);
            byte next = in[at++];
            long value = next & 0x7fL;
            for (int shift = 7; next < 0; shift += 7) {
                require(shift < 63 && at < in.length);
                next = in[at++];
                value |= (next & 0x7fL) << shift;
            }
            return value;
        }
    }

    /** Returns the index behind the number. */
    private static int put(byte[] out, int from, long value) {
        int at = from;
        long rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            out[at++] = (byte) (rest | 0x80);
        }
        out[at] = (byte) rest;
        return at + 1;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("the runs of a queue's state are malformed");
        }
    }
}
