package io.tidemark.cli.log;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.core.log.offline.AbortIndexFile;
import io.tidemark.core.log.offline.IndexEntry;
import io.tidemark.core.log.offline.LogFiles;
import io.tidemark.core.log.offline.OfflineTarget;
import io.tidemark.core.log.offline.TimeIndexEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark log index}. */
@Command(
        name = "index",
        description = {
            "Print the entries of an .index, .timeindex or .aborts file.",
            "Use tidemark log verify to check the entries against the batches. Exit code 2 if an .aborts file is damaged."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark log index /var/lib/tidemark/orders-0/00000000000000000000.index",
            "  tidemark log index 00000000000000000000.timeindex -o json"
        })
final class LogIndex implements Callable<Integer> {
    private static final Listing<IndexEntry> OFFSETS = Listing.<IndexEntry>of(
                    LogText::json, entry -> Long.toString(entry.lastOffset()))
            .number("LAST OFFSET", IndexEntry::lastOffset)
            .number("POSITION", IndexEntry::position);
    private static final Listing<TimeIndexEntry> TIMES = Listing.<TimeIndexEntry>of(
                    LogIndex::json, entry -> Long.toString(entry.lastOffset()))
            .number("TIMESTAMP", TimeIndexEntry::timestampMs)
            .text("TIME", entry -> Instant.ofEpochMilli(entry.timestampMs()).toString())
            .number("LAST OFFSET", TimeIndexEntry::lastOffset);

    private static final Listing<AbortIndexFile.Entry> ABORTS = Listing.<AbortIndexFile.Entry>of(
                    LogIndex::json, entry -> Long.toString(entry.txn().markerOffset()))
            .number("PRODUCER", entry -> entry.txn().producerId())
            .number("FIRST OFFSET", entry -> entry.txn().firstOffset())
            .number("MARKER OFFSET", entry -> entry.txn().markerOffset())
            .number("STABLE OFFSET", AbortIndexFile.Entry::stableOffset);

    @Parameters(paramLabel = "FILE", description = "an .index, .timeindex or .aborts file")
    private Path file = Path.of(".");

    @Mixin
    private ReportOption output = new ReportOption();

    @Override
    public Integer call() throws IOException {
        OfflinePath.require(
                file,
                EnumSet.of(OfflineTarget.Kind.INDEX, OfflineTarget.Kind.TIME_INDEX, OfflineTarget.Kind.ABORT_INDEX),
                "an .index, .timeindex or .aborts file");
        if (OfflineTarget.baseOf(file).isEmpty()) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "entries are relative to the base offset in the file name, and " + file + " has none",
                    "keep the original file name: 20 digits and the suffix");
        }
        Output out = output.output();
        OfflineTarget.Kind kind = LogFiles.kindOf(file);
        if (kind == OfflineTarget.Kind.ABORT_INDEX) {
            return printAborts(out);
        } else if (kind == OfflineTarget.Kind.INDEX) {
            out.list(OFFSETS, LogFiles.index(file));
        } else {
            out.list(TIMES, LogFiles.timeIndex(file));
        }
        return ExitCode.OK;
    }

    private int printAborts(Output out) throws IOException {
        AbortIndexFile content =
                LogFiles.abortIndex(file, OfflineTarget.baseOf(file).orElseThrow());
        out.list(ABORTS, content.entries());
        if (content.damaged()) {
            out.note(file + " is damaged after these entries; the broker's next start rebuilds it");
            return ExitCode.CHECK_FAILED;
        }
        return ExitCode.OK;
    }

    private static JsonObject json(AbortIndexFile.Entry entry) {
        JsonObject json = new JsonObject();
        json.addProperty("producerId", entry.txn().producerId());
        json.addProperty("firstOffset", entry.txn().firstOffset());
        json.addProperty("markerOffset", entry.txn().markerOffset());
        json.addProperty("stableOffset", entry.stableOffset());
        return json;
    }

    private static JsonObject json(TimeIndexEntry entry) {
        JsonObject json = new JsonObject();
        json.addProperty("timestampMs", entry.timestampMs());
        json.addProperty("lastOffset", entry.lastOffset());
        return json;
    }
}
