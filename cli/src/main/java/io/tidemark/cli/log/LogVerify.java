package io.tidemark.cli.log;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.Units;
import io.tidemark.core.log.offline.Finding;
import io.tidemark.core.log.offline.LogFiles;
import io.tidemark.core.log.offline.LogVerifier;
import io.tidemark.core.log.offline.OfflineTarget;
import io.tidemark.core.log.offline.Verification;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark log verify}: needs no cluster and no lock, and writes nothing. */
@Command(
        name = "verify",
        description = {
            "Verify a log directory, a partition directory or a single file.",
            "Checks each batch's framing, CRC, offsets and epochs, the indexes and epoch file against "
                    + "the batches,",
            "segment continuity, and checkpoints against the logs. Also reports what could not be checked.",
            "Producer snapshots are not checked: a broker skips a damaged one.",
            "Writes nothing and takes no lock, so the log of a running broker may appear to end in a "
                    + "partial batch. Exit code 2 if a problem is found."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark log verify /var/lib/tidemark",
            "  tidemark log verify /var/lib/tidemark/orders-0 --deep",
            "  tidemark log verify 00000000000000000000.log -o json"
        })
final class LogVerify implements Callable<Integer> {
    private static final int PERCENT = 100;
    private static final Listing<Numbered> LISTING = Listing.<Numbered>of(
                    row -> json(row.finding()), row -> row.finding().file().toString())
            .number("NO", Numbered::number)
            .text("FILE", row -> row.finding().file().toString())
            .amount("POSITION", row -> text(row.finding().position()))
            .amount("OFFSET", row -> text(row.finding().offset()))
            .text("FINDING", row -> row.finding().what());

    private record Numbered(int number, Finding finding) {}

    @Parameters(paramLabel = "PATH", description = "a log directory, a partition directory, or a file in one")
    private Path path = Path.of(".");

    @Option(names = "--deep", description = "also decode every record; default: check batches and their CRCs only")
    private boolean deep;

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    private final FindingCollector collector = new FindingCollector();

    @Override
    public Integer call() throws IOException {
        OfflinePath.require(
                path,
                EnumSet.complementOf(EnumSet.of(OfflineTarget.Kind.OTHER)),
                "a log directory, a partition directory, or a segment, index, epoch or checkpoint file");
        OfflinePath.refuseKafkas(path);
        Output out = output.output();
        LogVerifier verifier =
                LogFiles.verifier(deep ? LogVerifier.Depth.RECORDS : LogVerifier.Depth.BATCHES, collector);
        Verification result = verify(verifier, out);
        List<Numbered> shown = numbered();
        out.tree(json(result), List.of(), LISTING, shown);
        remark(result, shown, out);
        return result.findings() == 0 ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private Verification verify(LogVerifier verifier, Output out) throws IOException {
        long totalBytes = verifier.sizeBytes(path);
        try (Progress line = progress.start(progress.mode(out), () -> progressLine(collector.bytes(), totalBytes))) {
            Verification result = verifier.verify(path);
            line.end();
            return result;
        }
    }

    private static String progressLine(long doneBytes, long totalBytes) {
        long percent = totalBytes == 0 ? PERCENT : Math.min(PERCENT, PERCENT * doneBytes / totalBytes);
        return "verified " + Units.bytes(doneBytes) + " of " + Units.bytes(totalBytes) + ", " + percent + " %";
    }

    private List<Numbered> numbered() {
        List<Numbered> rows = new ArrayList<>();
        for (Finding finding : collector.findings()) {
            rows.add(new Numbered(rows.size() + 1, finding));
        }
        return rows;
    }

    private void remark(Verification result, List<Numbered> shown, Output out) {
        Map<String, List<String>> nexts = new LinkedHashMap<>();
        for (Numbered row : shown) {
            nexts.computeIfAbsent(row.finding().next(), next -> new ArrayList<>())
                    .add(Integer.toString(row.number()));
        }
        nexts.forEach((next, numbers) -> out.remark("next for " + String.join(", ", numbers) + ": " + next));
        if (collector.notKept() > 0) {
            out.remark(collector.notKept() + " more findings are not shown");
        }
        result.unknown().forEach(what -> out.remark("not checked: " + what));
        out.remark(Units.count(result.files()) + " files, " + Units.count(result.batches()) + " batches"
                + (deep ? ", " + Units.count(result.records()) + " records" : "") + ", " + Units.bytes(result.bytes())
                + ": " + (result.findings() == 0 ? "clean" : Units.count(result.findings()) + " findings"));
    }

    private JsonObject json(Verification result) {
        JsonObject json = new JsonObject();
        json.addProperty("path", path.toString());
        json.addProperty("clean", result.findings() == 0);
        json.addProperty("files", result.files());
        json.addProperty("batches", result.batches());
        json.addProperty("records", deep ? result.records() : null);
        json.addProperty("bytes", result.bytes());
        json.addProperty("findingCount", result.findings());
        JsonArray findings = new JsonArray();
        collector.findings().forEach(finding -> findings.add(json(finding)));
        json.add("findings", findings);
        JsonArray unknown = new JsonArray();
        result.unknown().forEach(unknown::add);
        json.add("unknown", unknown);
        return json;
    }

    private static JsonObject json(Finding finding) {
        JsonObject json = new JsonObject();
        json.addProperty("file", finding.file().toString());
        json.addProperty("position", finding.position() == Finding.UNKNOWN ? null : finding.position());
        json.addProperty("offset", finding.offset() == Finding.UNKNOWN ? null : finding.offset());
        json.addProperty("what", finding.what());
        json.addProperty("next", finding.next());
        return json;
    }

    private static String text(long number) {
        return number == Finding.UNKNOWN ? "-" : Long.toString(number);
    }
}
