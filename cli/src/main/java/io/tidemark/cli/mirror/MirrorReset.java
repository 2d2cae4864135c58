package io.tidemark.cli.mirror;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Printable;
import io.tidemark.cli.support.ReportOption;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.LocalEnds;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.SourceEnds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark mirror reset}. */
@Command(
        name = "reset",
        description = {
            "Let a mirror copy from another offset of its source.",
            "Up to the mirror's end, the records from that offset on are saved to a file, removed, and copied again.",
            "Above its end, ALL its records are dropped, and not saved. --to 0 for all partitions follows a topic that was created anew."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark mirror reset old orders --partition 3 --to 91200 --dry-run",
            "  tidemark mirror reset old orders --to 0 --save-dir /var/tmp"
        })
final class MirrorReset implements Callable<Integer> {
    private static final UUID NO_ID = new UUID(0, 0);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ReportOption output = new ReportOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private TailFiles files = new TailFiles();

    @Parameters(index = "0", paramLabel = "NAME", description = "link name")
    private String link = "";

    @Parameters(index = "1", paramLabel = "TOPIC", description = "topic name")
    private String name = "";

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "partition number; default: all partitions")
    private @Nullable Integer partition;

    @Option(names = "--to", paramLabel = "OFFSET", required = true, description = "the first offset to copy; required")
    private long offset;

    @Override
    public Integer call() {
        if (offset < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--to must be an offset of 0 or more, not " + offset);
        }
        return cluster.talk(admin -> reset(new MirrorSession(cluster, admin, "cannot reset topic " + name)));
    }

    private int reset(MirrorSession session) {
        LinkTopics mirror = LinkTopics.of(session, link, List.of(name)).mirrors();
        if (mirror.partitions().isEmpty()) {
            throw session.failure(ExitCode.REFUSED, "it takes writes, and is no longer a mirror", "");
        }
        Metadata.Topic topic = new TopicLookup(cluster, session.what()).find(session.admin(), name);
        SortedMap<TopicPartition, Integer> chosen = mirror.copiedEpochs();
        chosen.keySet().removeIf(each -> partition != null && each.partition() != partition);
        if (chosen.isEmpty()) {
            throw TopicLookup.noPartition(session.what(), topic, Objects.requireNonNull(partition));
        }
        SourceEnds source = session.answer(session.admin().mirrors().cutover().sourceEnds(link, chosen));
        Optional<UUID> newId = checkSource(session, source, mirror, chosen);
        boolean isAnew = isAnew(source, mirror);
        List<Tail> tails = tails(session, chosen);
        SortedMap<Integer, Long> restarts = new TreeMap<>();
        chosen.keySet().forEach(each -> restarts.put(each.partition(), offset));
        restarts.keySet().removeAll(Tail.offsets(tails).keySet());
        Tail.refuseTiered(session, topic, tails);
        apply(session, tails, restarts, newId, Wire.Effect.VALIDATE_ONLY);
        // An offset in the earlier topic would skip records of the new one.
        Set<String> groups =
                isAnew ? StaleOffsets.of(session, Set.of(name)).byGroup().keySet() : Set.of();
        if (newId.filter(NO_ID::equals).isPresent()) {
            output.output()
                    .note(
                            "warning: the source has no topic ids; if it has created the topic anew, delete the groups' offsets in it here");
        }
        if (!dryRun.isAsked()) {
            files.requireWritable(session, tails);
        }
        confirm(session, tails, restarts.keySet(), groups);
        if (dryRun.isAsked()) {
            return print(files.count(session, topic, tails), restarts.keySet(), groups);
        }
        List<Tail> saved = save(session, topic, tails, chosen);
        if (isAnew) {
            // First, because only the old id shows a repeated command that they are stale.
            StaleOffsets stale = StaleOffsets.of(session, Set.of(name));
            stale.delete(Wire.Effect.APPLIED);
            groups = stale.byGroup().keySet();
        }
        apply(session, saved, restarts, newId, Wire.Effect.APPLIED);
        return print(saved, restarts.keySet(), groups);
    }

    private List<Tail> save(
            MirrorSession session, Metadata.Topic topic, List<Tail> tails, SortedMap<TopicPartition, Integer> chosen) {
        // The mirror may have copied more during the prompt.
        SortedMap<TopicPartition, LocalEnds> now = new Leaders(session).knownEnds(chosen);
        List<Tail> grown = tails.stream()
                .map(tail -> new Tail(
                        tail.partition(),
                        tail.offset(),
                        Objects.requireNonNull(now.get(tail.partition())).ends()))
                .toList();
        Tail.refuseTiered(session, topic, grown);
        if (now.values().stream().anyMatch(LocalEnds::isCompacted)
                && grown.stream().anyMatch(tail -> tail.offset() > 0 && !tail.isEmpty())) {
            output.output()
                    .note(
                            "warning: the removed records may have replaced earlier ones of their keys; run tidemark mirror verify"
                                    + " when the mirror has caught up, and reset it --to 0 if it differs");
        }
        return files.save(session, topic, grown);
    }

    private void confirm(MirrorSession session, List<Tail> tails, Collection<Integer> restarts, Set<String> groups) {
        List<String> question = new ArrayList<>();
        if (!tails.isEmpty()) {
            question.add(Tail.extent(tails) + " of " + name + " will be saved, and then removed here."
                    + " Groups that have read them are moved back.");
        }
        if (!restarts.isEmpty()) {
            question.add("Partitions " + restarts + " of " + name + " end below offset " + offset
                    + ": ALL their records will be dropped, and not saved.");
        }
        if (!groups.isEmpty()) {
            question.add("It was created anew at the source, so the offsets of the groups "
                    + Printable.of(LinkTopics.some(groups)) + " in it will be deleted.");
        }
        confirmation.require(name, question, session.what());
    }

    /** Nothing is removed unless the mirror can go on from there. Returns the id of a topic that is to be copied from its start. */
    private Optional<UUID> checkSource(
            MirrorSession session, SourceEnds source, LinkTopics mirror, SortedMap<TopicPartition, Integer> chosen) {
        for (TopicPartition each : chosen.keySet()) {
            LogEnds ends = source.partition(each);
            if (!ends.isKnown()) {
                throw session.failure(ExitCode.FAILED, each + ": " + ends.problem(), "nothing was removed");
            }
            if (offset > ends.highWatermark()) {
                throw session.failure(
                        ExitCode.REFUSED,
                        each + " ends at offset " + ends.highWatermark() + " at the source, below " + offset,
                        "choose an offset that the source has; --partition resets one partition");
            }
        }
        if (offset == 0 && chosen.size() == mirror.partitions().size()) {
            return Optional.of(source.topic(name).id());
        }
        if (isAnew(source, mirror)) {
            throw session.failure(
                    ExitCode.REFUSED,
                    "it was created anew at the source, so none of its records here can stay",
                    "tidemark mirror reset " + link + " " + name + " --to 0");
        }
        return Optional.empty();
    }

    private boolean isAnew(SourceEnds source, LinkTopics mirror) {
        return !mirror.names(state -> source.topic(name).replaces(state.sourceTopicId()))
                .isEmpty();
    }

    /** Of the partitions that reach the offset. */
    private List<Tail> tails(MirrorSession session, SortedMap<TopicPartition, Integer> chosen) {
        List<Tail> tails = new ArrayList<>();
        new Leaders(session).knownEnds(chosen).forEach((each, local) -> {
            LogEnds log = local.ends();
            if (offset <= log.endOffset()) {
                boolean mayBeInBatch = offset > log.startOffset() && offset < log.highWatermark();
                tails.add(new Tail(each, mayBeInBatch ? batchStart(session, each) : offset, log));
            }
        });
        return tails;
    }

    /** A log is truncated between batches only. */
    private long batchStart(MirrorSession session, TopicPartition each) {
        Digests.Range range = new Digests.Range(each, Digests.Side.MIRROR, offset, offset + 1, Digests.Detail.BATCHES);
        RemoteLogs logs = new RemoteLogs(
                session, link, each, session.answer(session.admin().describeTopic(name)));
        Digests read = logs.read(range);
        for (int stalls = 1; read.nextOffset() == offset; stalls++) {
            if (!logs.mayRetry(stalls)) {
                throw session.failure(
                        ExitCode.FAILED, "cannot read " + each + " at offset " + offset + ": " + read.problem(), "");
            }
            read = logs.read(range);
        }
        return read.entries().isEmpty() ? offset : read.entries().getFirst().offset();
    }

    private void apply(
            MirrorSession session,
            List<Tail> tails,
            SortedMap<Integer, Long> restarts,
            Optional<UUID> newId,
            Wire.Effect effect) {
        if (!tails.isEmpty()) {
            session.answer(session.admin()
                    .alterMirror(
                            new MirrorChange.Truncate(link, name, Tail.offsets(tails), newId, Tail.logEnds(tails)),
                            effect));
        }
        if (!restarts.isEmpty()) {
            session.answer(session.admin().alterMirror(new MirrorChange.Restart(link, name, restarts), effect));
        }
    }

    private int print(List<Tail> tails, Collection<Integer> restarted, Set<String> groups) {
        JsonObject json = new JsonObject();
        json.addProperty("link", link);
        json.addProperty("dryRun", dryRun.isAsked());
        json.addProperty("topic", name);
        JsonArray numbers = new JsonArray();
        restarted.forEach(numbers::add);
        json.add("restartedPartitions", numbers);
        json.add("groups", MirrorFormat.strings(groups));
        String head = (dryRun.isAsked() ? "would reset " : "reset ") + name + " to offset " + offset
                + (restarted.isEmpty()
                        ? ""
                        : "; partitions " + restarted + " start there, without their earlier records")
                + (groups.isEmpty()
                        ? ""
                        : "; the groups " + Printable.of(LinkTopics.some(groups)) + " lose their offsets in it");
        Tail.print(output.output(), json, head, tails);
        return ExitCode.OK;
    }
}
