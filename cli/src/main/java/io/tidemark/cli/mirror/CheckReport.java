package io.tidemark.cli.mirror;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Survey;
import io.tidemark.cli.support.Units;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorCheck.Estimate;
import io.tidemark.model.mirror.MirrorCheck.Finding;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code mirror check} found: that of the broker which checked the source, and what takes all brokers to tell. Pure.
 *
 * @param freeBytes on all brokers; -1 if one has not told
 */
record CheckReport(String name, MirrorCheck check, long freeBytes) {
    /** Of a finding's subjects, a table shows this many. */
    private static final int SHOWN = 5;

    /** The rest is for the floors of free space, for uneven partitions, and for what producers add. */
    private static final double COMFORTABLE_SHARE = 0.8;

    private static final String BROKERS = "brokers";
    private static final String DISK = "disk";

    /** @param check empty if no broker reaches the source */
    static CheckReport of(
            String name, Survey<MirrorCheck> reach, Optional<MirrorCheck> check, Survey<BrokerReplicas> disks) {
        MirrorCheck source = check.orElse(new MirrorCheck(
                "",
                0,
                0,
                Estimate.UNKNOWN,
                List.of(new Finding(
                        Verdict.UNKNOWN, "source", "nothing of it was checked, since no broker can use it"))));
        long freeBytes = freeBytes(disks);
        List<Finding> findings = new ArrayList<>(ofBrokers(reach));
        findings.addAll(source.findings());
        findings.add(ofDisks(source.estimate(), freeBytes, disks));
        findings.sort(Comparator.comparing(Finding::verdict));
        return new CheckReport(
                name,
                new MirrorCheck(
                        source.sourceClusterId(), source.topics(), source.partitions(), source.estimate(), findings),
                freeBytes);
    }

    private static List<Finding> ofBrokers(Survey<MirrorCheck> reach) {
        SortedMap<String, List<String>> failures = new TreeMap<>();
        BiConsumer<Integer, String> fail = (id, why) ->
                failures.computeIfAbsent(why, first -> new ArrayList<>()).add("broker " + id);
        reach.silent().forEach(fail);
        boolean isOneCluster = reach.responses().values().stream()
                        .map(MirrorCheck::sourceClusterId)
                        .distinct()
                        .count()
                <= 1;
        reach.responses().forEach((id, found) -> {
            found.findings().forEach(each -> fail.accept(id, each.message()));
            if (!isOneCluster) {
                fail.accept(id, "the brokers' files name different clusters; these name " + found.sourceClusterId());
            }
        });
        if (failures.isEmpty()) {
            return List.of(new Finding(
                    Verdict.OK, BROKERS, "each live broker has the file, and reaches every broker of the source"));
        }
        return failures.entrySet().stream()
                .map(each -> new Finding(
                        Verdict.BLOCKER,
                        BROKERS,
                        each.getKey(),
                        each.getValue(),
                        each.getValue().size()))
                .toList();
    }

    private static long freeBytes(Survey<BrokerReplicas> disks) {
        boolean isKnown = disks.silent().isEmpty() && directories(disks).allMatch(each -> each.usableBytes() >= 0);
        return isKnown
                ? disks.responses().values().stream()
                        .mapToLong(CheckReport::freeBytes)
                        .sum()
                : -1;
    }

    /** Directories of one broker with the same figures are taken to share a file system. */
    private static long freeBytes(BrokerReplicas broker) {
        return broker.directories().stream()
                .map(each -> List.of(each.totalBytes(), each.usableBytes()))
                .distinct()
                .mapToLong(sizes -> sizes.get(1))
                .sum();
    }

    private static Stream<BrokerReplicas.Directory> directories(Survey<BrokerReplicas> disks) {
        return disks.responses().values().stream().flatMap(broker -> broker.directories().stream());
    }

    private static Finding ofDisks(Estimate estimate, long freeBytes, Survey<BrokerReplicas> disks) {
        if (estimate.diskBytes() < 0 || freeBytes < 0) {
            String missing = estimate.diskBytes() < 0 ? "the size of the topics" : "the free space of a broker";
            return new Finding(Verdict.UNKNOWN, DISK, "whether the copy fits: " + missing + " is not known");
        }
        long roomiest = directories(disks)
                .mapToLong(BrokerReplicas.Directory::usableBytes)
                .max()
                .orElse(0);
        String need = "the replicas need " + Units.bytes(estimate.diskBytes()) + ", and " + Units.bytes(freeBytes)
                + " are free";
        if (estimate.diskBytes() > freeBytes) {
            return new Finding(Verdict.BLOCKER, DISK, need);
        }
        if (estimate.largestReplicaBytes() > roomiest) {
            return new Finding(
                    Verdict.BLOCKER,
                    DISK,
                    "a partition has " + Units.bytes(estimate.largestReplicaBytes())
                            + ", and no log directory has that much free");
        }
        return estimate.diskBytes() > freeBytes * COMFORTABLE_SHARE
                ? new Finding(Verdict.WARNING, DISK, need + ", which leaves little room")
                : new Finding(Verdict.OK, DISK, need);
    }

    boolean isOk() {
        return count(Verdict.BLOCKER) == 0;
    }

    void print(Output out) {
        out.lines(json(), name, lines());
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (!check.sourceClusterId().isEmpty()) {
            lines.add("source " + name + " is cluster " + check.sourceClusterId() + "; topics: "
                    + Units.count(check.topics()) + ", partitions: " + Units.count(check.partitions()));
        }
        Estimate estimate = check.estimate();
        if (estimate.sourceBytes() >= 0) {
            lines.add("to copy: " + Units.bytes(estimate.sourceBytes())
                    + (estimate.bucketBytes() > 0
                            ? ", of which " + Units.bytes(estimate.bucketBytes()) + " go to the bucket"
                            : ""));
        }
        if (estimate.copySeconds() >= 0 && estimate.bytesPerSecond() >= 0) {
            lines.add("time: about " + Units.seconds(estimate.copySeconds()) + ", at "
                    + Units.bytes(estimate.bytesPerSecond())
                    + "/s for each broker, without what producers add meanwhile");
        }
        for (Verdict verdict : Verdict.values()) {
            if (count(verdict) > 0) {
                lines.addAll(lines.isEmpty() ? List.of(heading(verdict)) : List.of("", heading(verdict)));
                findings(verdict).forEach(finding -> lines.addAll(lines(finding)));
            }
        }
        lines.add("");
        lines.add("blockers: " + count(Verdict.BLOCKER) + ", warnings: " + count(Verdict.WARNING) + ", not found out: "
                + count(Verdict.UNKNOWN));
        return lines;
    }

    private static String heading(Verdict verdict) {
        return switch (verdict) {
            case BLOCKER -> "Blockers:";
            case WARNING -> "Warnings:";
            case UNKNOWN -> "Not found out:";
            case OK -> "Fine:";
        };
    }

    private static List<String> lines(Finding finding) {
        List<String> lines = new ArrayList<>(List.of("  " + finding.area() + ": " + finding.message()));
        finding.subjects().stream().limit(SHOWN).forEach(subject -> lines.add("      " + subject));
        int more = finding.count() - (lines.size() - 1);
        if (more > 0) {
            lines.add("      and " + Units.count(more) + " more");
        }
        return lines;
    }

    private JsonObject json() {
        Estimate estimate = check.estimate();
        JsonObject json = new JsonObject();
        json.addProperty("ok", isOk());
        json.addProperty("complete", count(Verdict.UNKNOWN) == 0);
        json.addProperty("name", name);
        json.addProperty("sourceClusterId", check.sourceClusterId().isEmpty() ? null : check.sourceClusterId());
        json.addProperty("topics", check.topics());
        json.addProperty("partitions", check.partitions());
        json.addProperty("sourceBytes", known(estimate.sourceBytes()));
        json.addProperty("diskBytes", known(estimate.diskBytes()));
        json.addProperty("freeBytes", known(freeBytes));
        json.addProperty("bucketBytes", known(estimate.bucketBytes()));
        json.addProperty("bytesPerSecond", known(estimate.bytesPerSecond()));
        json.addProperty("copySeconds", known(estimate.copySeconds()));
        json.add("findings", MirrorFormat.array(check.findings(), CheckReport::json));
        return json;
    }

    private static JsonObject json(Finding finding) {
        JsonObject json = new JsonObject();
        json.addProperty("verdict", Output.word(finding.verdict()));
        json.addProperty("area", finding.area());
        json.addProperty("message", finding.message());
        json.add("subjects", MirrorFormat.strings(finding.subjects()));
        json.addProperty("count", finding.count());
        return json;
    }

    private static @Nullable Long known(long number) {
        return number < 0 ? null : number;
    }

    private Stream<Finding> findings(Verdict verdict) {
        return check.findings().stream().filter(each -> each.verdict() == verdict);
    }

    private long count(Verdict verdict) {
        return findings(verdict).count();
    }
}
