package io.tidemark.cli.tier;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Pause;
import io.tidemark.cli.support.Progress;
import io.tidemark.cli.support.ProgressOption;
import io.tidemark.cli.support.Survey;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.tier.VerifyReport.Row;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicId;
import io.tidemark.model.tier.KeyPage;
import io.tidemark.model.tier.StoredPartition;
import io.tidemark.model.tier.StoredTopic;
import io.tidemark.model.tier.TierCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark tier verify}. */
@Command(
        name = "verify",
        description = {
            "Check that the bucket holds the tiered records, undamaged.",
            "A broker reads every batch, and changes nothing. Uploads and retention may go on meanwhile.",
            "Exit code 2 if something is damaged or missing; orphans are only listed.",
            "Exit code 1 if a broker does not respond, so that its replicas are not compared with the bucket."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark tier verify --quick", "  tidemark tier verify orders -o json"})
final class TierVerify implements Callable<Integer> {
    /** The search in one partition ends with the page that reaches this. */
    private static final int MAX_ORPHANS = 10_000;

    /** A leader sweeps right after a commit, so an object is an orphan only if it is still there after this time. */
    private static final Duration SWEEP_TIME = Duration.ofSeconds(2);

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ProgressOption progress = new ProgressOption();

    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "topic name, also of another cluster; default: this cluster's topics, and what purges left")
    private String name = "";

    @Option(
            names = {"--topic-id", "--id"},
            paramLabel = "ID",
            description = "topic id, as shown by tier list; default: that of this cluster's topic, else the only one")
    private @Nullable String topicId;

    @Option(names = "--quick", description = "read only manifests, pages and trailers; default: also every batch")
    private boolean quick;

    private final AtomicLong partsDone = new AtomicLong();
    private final AtomicLong bytesDone = new AtomicLong();

    @Override
    public Integer call() {
        Optional<TopicId> id = TierSession.topicId(topicId);
        String what = "cannot verify " + (name.isEmpty() ? "the bucket" : "topic " + name);
        return cluster.talk(admin -> verify(new TierSession(cluster, admin, what), id));
    }

    private int verify(TierSession session, Optional<TopicId> id) {
        Admin admin = session.admin();
        Output out = output.output();
        Metadata metadata = session.answer(admin.describeCluster());
        Survey<BrokerReplicas> replicas = session.survey(metadata, admin::describeReplicas);
        replicas.silent()
                .forEach((broker, why) -> out.note("broker " + broker + " did not report its replicas: " + why));
        Evictions evictions = new Evictions(replicas.responses().values());
        Map<String, Metadata.Topic> own = new HashMap<>();
        metadata.topics().values().forEach(topic -> own.put(topic.topicId(), topic));
        List<Row> rows = new ArrayList<>();
        Progress shown = progress.start(
                progress.mode(out), () -> Units.count(partsDone.get()) + " parts, " + Units.bytes(bytesDone.get()));
        try (shown) {
            for (StoredTopic stored : choose(session, metadata, id)) {
                Metadata.Topic topic = own.get(stored.id().toString());
                for (StoredPartition partition : stored.padded(
                                topic == null ? 0 : topic.partitions().size())
                        .partitions()) {
                    Row row = check(session, topic == null ? stored.name() : topic.name(), partition);
                    if (topic != null && isComparable(partition)) {
                        row.damage().addAll(evictions.gap(topic.name(), partition));
                    }
                    rows.add(row);
                }
            }
            if (rows.stream().anyMatch(row -> !row.orphans().isEmpty())) {
                Pause.rest(SWEEP_TIME);
                rows.replaceAll(row -> withLastingOrphans(session, row));
            }
        }
        VerifyReport report = new VerifyReport(quick, rows);
        report.print(out);
        if (!report.isOk()) {
            return ExitCode.CHECK_FAILED;
        }
        return replicas.silent().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** A purged partition keeps only its local log, and a damaged manifest is reported anyway. */
    private static boolean isComparable(StoredPartition partition) {
        return partition.state() == StoredPartition.State.STORED || partition.state() == StoredPartition.State.EMPTY;
    }

    /** A tiered topic of this cluster is included even if the bucket has nothing of it. */
    private List<StoredTopic> choose(TierSession session, Metadata metadata, Optional<TopicId> id) {
        Metadata.Topic named = metadata.topics().get(name);
        if (id.isEmpty() && named != null && named.isTiered()) {
            TopicId own = TopicId.parse(named.topicId());
            return List.of(session.answer(session.admin().tiers().find(own)).orElseGet(() -> StoredTopic.empty(own)));
        }
        if (id.isPresent() || !name.isEmpty()) {
            return List.of(session.find(name, id));
        }
        Set<TopicId> unseen = new HashSet<>();
        metadata.topics().values().stream()
                .filter(Metadata.Topic::isTiered)
                .forEach(topic -> unseen.add(TopicId.parse(topic.topicId())));
        List<StoredTopic> chosen = new ArrayList<>();
        for (StoredTopic stored : session.answer(session.admin().tiers().list(""))) {
            if (unseen.remove(stored.id())
                    || stored.clusterIds().contains(metadata.clusterId())
                    || stored.state() == StoredPartition.State.PURGED) {
                chosen.add(stored);
            }
        }
        unseen.stream().sorted().map(StoredTopic::empty).forEach(chosen::add);
        return List.copyOf(chosen);
    }

    private Row check(TierSession session, String topic, StoredPartition partition) {
        TierCheck.Range range = new TierCheck.Range(
                partition.topicId(),
                partition.partition(),
                0,
                partition.records().endOffset(),
                quick);
        List<TierCheck.Damage> damage = new ArrayList<>();
        long partsBefore = partsDone.get();
        long bytesBefore = bytesDone.get();
        for (long offset = 0; offset != TierCheck.DONE; ) {
            TierCheck check = session.answer(session.admin().tiers().verify(range.from(offset)));
            partsDone.addAndGet(check.parts());
            bytesDone.addAndGet(check.bytesRead());
            damage.addAll(check.damage());
            offset = check.nextOffset();
        }
        return new Row(
                topic,
                partition,
                Math.toIntExact(partsDone.get() - partsBefore),
                bytesDone.get() - bytesBefore,
                damage,
                orphans(session, partition));
    }

    private static List<String> orphans(TierSession session, StoredPartition partition) {
        List<String> keys = new ArrayList<>();
        String after = "";
        do {
            KeyPage<String> page =
                    session.answer(session.admin().tiers().orphans(partition.topicId(), partition.partition(), after));
            keys.addAll(page.items());
            after = page.next();
        } while (!after.isEmpty() && keys.size() < MAX_ORPHANS);
        return keys;
    }

    private static Row withLastingOrphans(TierSession session, Row row) {
        if (row.orphans().isEmpty()) {
            return row;
        }
        Set<String> earlier = new HashSet<>(row.orphans());
        return row.withOrphans(orphans(session, row.stored()).stream()
                .filter(earlier::contains)
                .toList());
    }
}
