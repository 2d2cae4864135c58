package io.tidemark.server.share;

import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the dead letters that are written together: those of a share partition's lowest dead records with one target. Pure. */
final class DeadLetterRound {
    /** The letter that reaches this size is the round's last. */
    static final int MAX_BYTES = 1 << 20;

    /** A larger record would take most of the buffer of the broker's producer, or never fit it. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    private static final String PREFIX = "__dlq.errors.";
    private static final String TOO_LARGE = "too large";
    private static final String REMOVED = "removed";

    private final String group;
    private final TopicPartition source;
    private final DeadLetters target;
    private final List<Due> due = new ArrayList<>();
    private final List<DeadLetter> letters = new ArrayList<>();
    private long bytes;

    private record Due(long offset, int deliveries, Dead dead) {}

    /** @param runs dead, ascending and not empty */
    DeadLetterRound(String group, TopicPartition source, List<Run> runs, int maxLetters) {
        this.group = group;
        this.source = source;
        this.target = Objects.requireNonNull(runs.getFirst().dead()).target();
        for (Run run : runs) {
            Dead dead = Objects.requireNonNull(run.dead());
            if (!dead.target().equals(target)) {
                break;
            }
            for (long offset = run.first(); offset <= run.last() && due.size() < maxLetters; offset++) {
                due.add(new Due(offset, run.deliveries(), dead));
            }
        }
    }

    DeadLetters target() {
        return target;
    }

    long firstOffset() {
        return due.getFirst().offset();
    }

    /** Those built so far, ascending. */
    List<DeadLetter> letters() {
        return letters;
    }

    long heapBytes() {
        return bytes;
    }

    /** For a target that takes no copies of records. */
    void addWithoutRecords() {
        while (wantsBelow(Long.MAX_VALUE)) {
            add(new DeadLetter(next().offset(), null, null, headers(next())));
        }
    }

    /** For the records below the offset that have no letter yet, which the log no longer has. */
    void addRemovedBelow(long offset) {
        while (wantsBelow(offset)) {
            add(omitted(next(), REMOVED));
        }
    }

    /**
     * For the offsets that a read from {@link #firstOffset} covers.
     *
     * @throws io.tidemark.record.InvalidBatchException if a batch cannot be decoded
     */
    void addFrom(ByteBuffer batches) {
        for (RecordBatch batch : RecordBatches.of(batches)) {
            if (wantsBelow(batch.nextOffset())) {
                // To the batch's end even if the round is full, because only that frees the decompressor.
                batch.records().forEach(this::offer);
                addRemovedBelow(batch.nextOffset());
            }
        }
    }

    /** What replaces the first letter if the target refuses its size. */
    DeadLetter firstAsTooLarge() {
        return omitted(due.getFirst(), TOO_LARGE);
    }

    private void offer(LogRecord record) {
        addRemovedBelow(record.offset());
        if (!wantsBelow(record.offset() + 1)) {
            return;
        }
        // A copy, since the letter's header keys are encoded again, and can be longer than the stored ones.
        if (new DeadLetter(record.offset(), record.key(), record.value(), List.copyOf(record.headers())).heapBytes()
                > MAX_RECORD_BYTES) {
            add(omitted(next(), TOO_LARGE));
            return;
        }
        List<Header> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            if (!header.key().startsWith(PREFIX)) {
                headers.add(new Header(header.key(), copy(header.value())));
            }
        }
        headers.addAll(headers(next()));
        add(new DeadLetter(record.offset(), copy(record.key()), copy(record.value()), headers));
    }

    private boolean wantsBelow(long offset) {
        return bytes < MAX_BYTES && letters.size() < due.size() && next().offset() < offset;
    }

    private Due next() {
        return due.get(letters.size());
    }

    private void add(DeadLetter letter) {
        letters.add(letter);
        bytes += letter.heapBytes();
    }

    private DeadLetter omitted(Due record, String why) {
        List<Header> headers = new ArrayList<>(headers(record));
        headers.add(header("omitted", why));
        return new DeadLetter(record.offset(), null, null, headers);
    }

    /** Names, order and messages are Kafka's (KIP-1191), since applications match them. */
    private List<Header> headers(Due record) {
        String message = switch (record.dead().cause()) {
            case REJECTED -> "Offset rejected by client.";
            case DELIVERY_LIMIT -> "Offset delivery count exceeded the threshold.";
        };
        return List.of(
                header("topic", source.topic()),
                header("partition", Integer.toString(source.partition())),
                header("offset", Long.toString(record.offset())),
                header("group", group),
                header("delivery.count", Integer.toString(record.deliveries())),
                header("message", message));
    }

    private static Header header(String name, String value) {
        return new Header(PREFIX + name, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }

    /** A view would keep the whole read in memory while the letter waits. */
    private static @Nullable ByteBuffer copy(@Nullable ByteBuffer view) {
        return view == null
                ? null
                : ByteBuffer.allocate(view.remaining()).put(view.duplicate()).flip();
    }
}
