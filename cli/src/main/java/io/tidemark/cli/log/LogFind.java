package io.tidemark.cli.log;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PointInTime;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Units;
import io.tidemark.core.log.offline.FoundRecord;
import io.tidemark.core.log.offline.LogFiles;
import io.tidemark.core.log.offline.OfflineTarget;
import io.tidemark.core.log.offline.Sought;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark log find}: needs no cluster, trusts no index. */
@Command(
        name = "find",
        description = {
            "Find a record by offset, time or key.",
            "Prints the first match and its position. Scans without an index, so a large log is slow. "
                    + "Exit code 2 if none matches."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark log find /var/lib/tidemark/orders-0 --offset 4711",
            "  tidemark log find /var/lib/tidemark/orders-0 --time 2026-03-01T10:00",
            "  tidemark log find 00000000000000000000.log --key customer-7 -o json"
        })
final class LogFind implements Callable<Integer> {
    @Parameters(paramLabel = "PATH", description = "a partition directory or a .log file")
    private Path path = Path.of(".");

    @Option(
            names = "--offset",
            paramLabel = "N",
            description = "find the first record at or after this offset; no default")
    private @Nullable Long offset;

    @Option(
            names = "--time",
            paramLabel = "TIME",
            description = "find the first record at or after this time, as ISO-8601 (UTC unless a zone is given) or "
                    + "epoch milliseconds; no default")
    private @Nullable String time;

    @Option(names = "--key", paramLabel = "KEY", description = "find the first record with this UTF-8 key; no default")
    private @Nullable String key;

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Override
    public Integer call() throws IOException {
        Sought sought = sought();
        OfflinePath.require(
                path,
                EnumSet.of(OfflineTarget.Kind.LOG, OfflineTarget.Kind.PARTITION),
                "a partition directory or a .log file");
        Output out = output.output();
        FindingCollector collector = new FindingCollector();
        Optional<FoundRecord> found = find(sought, collector, out);
        collector
                .findings()
                .forEach(damage -> out.note(damage.file() + " position " + damage.position() + ": " + damage.what()
                        + "; " + damage.next()));
        if (collector.notKept() > 0) {
            out.note(collector.notKept() + " more errors are not shown");
        }
        if (found.isEmpty()) {
            JsonObject json = new JsonObject();
            json.addProperty("found", false);
            out.sentence(json, "", "no matching record");
            return ExitCode.CHECK_FAILED;
        }
        FoundRecord where = found.get();
        out.lines(json(where), where.file().toString(), lines(where));
        return ExitCode.OK;
    }

    private Optional<FoundRecord> find(Sought sought, FindingCollector collector, Output out) throws IOException {
        try (Progress line =
                progress.start(progress.mode(out), () -> "read " + Units.bytes(collector.bytes()) + " of batches")) {
            Optional<FoundRecord> found = LogFiles.finder(collector).find(path, sought);
            line.end();
            return found;
        }
    }

    private Sought sought() {
        List<Sought> asked = new ArrayList<>();
        if (offset != null) {
            asked.add(new Sought.AtOffset(offset));
        }
        if (time != null) {
            asked.add(new Sought.AtTime(timestampMs(time)));
        }
        if (key != null) {
            asked.add(new Sought.OfKey(ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8))));
        }
        if (asked.size() != 1 || (offset != null && offset < 0)) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "give exactly one of --offset (not negative), --time and --key",
                    "tidemark log find --help");
        }
        return asked.getFirst();
    }

    private static long timestampMs(String text) {
        try {
            return text.matches("\\d{1,18}") ? Long.parseLong(text) : PointInTime.parseIso(text);
        } catch (DateTimeException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--time must be ISO-8601 or epoch milliseconds, not \"" + text + "\"",
                    "for example 2026-03-01, 2026-03-01T10:00:00Z or 1772359200000");
        }
    }

    private static JsonObject json(FoundRecord found) {
        JsonObject json = new JsonObject();
        json.addProperty("found", true);
        json.addProperty("file", found.file().toString());
        json.add("batch", LogText.json(found.batch()));
        json.add("record", found.record().map(LogText::json).orElse(null));
        return json;
    }

    private static List<String> lines(FoundRecord found) {
        if (found.batch().marker().isPresent()) {
            return List.of(found.file().toString(), LogText.line(found.batch()));
        }
        return List.of(
                found.file().toString(),
                LogText.line(found.batch()),
                found.record()
                        .map(LogText::line)
                        .orElse("  no record to show: the batch is damaged, or it was compacted"));
    }
}
