package io.tidemark.cli.records;

import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.FieldFilter;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.consumer.ConsumerRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Decodes, filters and writes the records of {@code consume}, and warns of what it could not decode. */
final class RecordPrinter implements ConsumeRun.Printer {
    private static final int MAX_REASONS = 20;

    private final Function<ConsumerRecord, DecodedRecord> decoder;
    private final RecordFilter filter;
    private final Layout layout;
    private final boolean commits;
    private final Set<String> reasons = new HashSet<>();

    /** The filters whose field no record has had, as after a typing mistake. */
    private final List<FieldFilter> unseen;

    private Consumer<String> warnings = text -> {};
    private long failed;
    private boolean hasRead;
    private boolean hasWarnedOfNoFields;

    /** Writes a record in an output format. */
    interface Layout {
        void write(DecodedRecord record, OutputStream out) throws IOException;
    }

    /** @param commits whether a record that is left out is never read again */
    RecordPrinter(
            Function<ConsumerRecord, DecodedRecord> decoder, RecordFilter filter, Layout layout, boolean commits) {
        this.decoder = decoder;
        this.filter = filter;
        this.layout = layout;
        this.commits = commits;
        this.unseen = new ArrayList<>(filter.fields());
    }

    void warnThrough(Consumer<String> target) {
        warnings = target;
    }

    @Override
    public boolean write(ConsumerRecord record, OutputStream out) throws IOException {
        DecodedRecord decoded = decoder.apply(record);
        // Also for a record that the filter drops: it might have matched.
        check(decoded, Part.KEY);
        check(decoded, Part.VALUE);
        hasRead = true;
        unseen.removeIf(each -> each.findsFieldIn(decoded));
        boolean isWanted = filter.matches(decoded);
        if (isWanted) {
            layout.write(decoded, out);
        } else if (commits && filter.mayMatchLater(decoded)) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "stopped before the record " + place(record) + ": the filter needs its schema from the registry",
                    "run the command again when the registry responds; the group continues at that record");
        } else if (!hasWarnedOfNoFields && filter.cannotRead(decoded)) {
            hasWarnedOfNoFields = true;
            warnings.accept("warning: --where skips records that have neither a schema nor JSON, as " + place(record));
        }
        return isWanted;
    }

    private void check(DecodedRecord record, Part part) {
        if (record.get(part) instanceof Decoded.Failed failure) {
            failed++;
            if (reasons.size() < MAX_REASONS && reasons.add(part + failure.reason())) {
                warnings.accept("warning: cannot decode the " + part.word() + " " + place(record.source()) + ": "
                        + failure.reason());
            }
        }
    }

    private static String place(ConsumerRecord record) {
        return "in partition " + record.partition().partition() + " at offset " + record.offset();
    }

    /** Counts the failures, if some had no warning of their own, and names the fields that were never found. */
    void finish() {
        if (hasRead && failed == 0) {
            unseen.forEach(each -> warnings.accept("warning: --where: no record has a value at " + each.field()));
        }
        if (failed > reasons.size()) {
            warnings.accept("warning: " + failed + " keys or values were not decoded; --output json has each reason");
        }
    }
}
