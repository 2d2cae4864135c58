package io.tidemark.sim.mirror;

import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.mirror.SourceHistory.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * No replica of a settled, compacted mirror ends a key with a value that a tombstone has deleted (M1, I27). The comparison of replicas cannot
 * see that, since any of them may lack such a value.
 */
record RevivedKeys(CopiedLog log, MissingRecords missing) {
    void check() {
        SourceHistory.Batch tip =
                log.copies() ? log.history().last() : log.lastCopied().orElse(null);
        List<RecordMark> own = log.ownRecords();
        List<RecordMark> visible = new ArrayList<>(SourceHistory.visible(tip));
        visible.addAll(own);
        List<RecordMark> tombstones = visible.stream()
                .filter(record -> record.value() == null && isLastOfKey(record, own))
                .toList();
        RunChecks checks = log.cluster().checks();
        for (int broker :
                Objects.requireNonNull(checks.recorded(log.partition())).replicas()) {
            SortedMap<String, RecordMark> latest = new TreeMap<>();
            Objects.requireNonNull(checks.reread(log.partition(), broker)).stream()
                    .flatMap(batch -> batch.records().stream())
                    .filter(visible::contains)
                    .forEach(record -> latest.put(String.valueOf(record.key()), record));
            tombstones.forEach(tombstone -> check(broker, tombstone, latest.get(String.valueOf(tombstone.key()))));
        }
    }

    private void check(int broker, RecordMark tombstone, @Nullable RecordMark latest) {
        if (latest != null
                && latest.value() != null
                && latest.offset() < tombstone.offset()
                && !missing.excuses(tombstone)
                && !missing.excuses(latest)) {
            throw MirrorRule.M1.violation("broker " + broker + " of " + log.partition() + " keeps " + latest
                    + ", which the tombstone at " + tombstone.offset() + " deleted");
        }
    }

    /** A cleaner removes a tombstone at once for a later record of its key, which this log may never get. */
    private boolean isLastOfKey(RecordMark tombstone, List<RecordMark> own) {
        Stream<RecordMark> atSource =
                log.history().all().filter(Batch::wasVisible).flatMap(batch -> batch.mark.records().stream());
        return Stream.concat(atSource, own.stream())
                .noneMatch(
                        later -> later.offset() > tombstone.offset() && Objects.equals(later.key(), tombstone.key()));
    }
}
