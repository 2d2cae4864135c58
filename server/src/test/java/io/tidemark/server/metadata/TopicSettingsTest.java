package io.tidemark.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.CompactionConfig;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Overrides that a newer version has stored. */
final class TopicSettingsTest {
    private static final int BROKER = 7;
    private static final LogConfig FILE = LogConfig.DEFAULTS.with(RetentionConfig.DEFAULTS.withLimits(1_000, 2_000));

    private final MetadataCache metadata = new MetadataCache();
    private final TopicSettings settings = new TopicSettings(BROKER, FILE, metadata);
    private BrokerPolicy policy = BrokerPolicy.NONE;

    private static SortedMap<String, String> overrides(String... entries) {
        SortedMap<String, String> overrides = new TreeMap<>();
        for (String entry : entries) {
            overrides.put(entry.substring(0, entry.indexOf('=')), entry.substring(entry.indexOf('=') + 1));
        }
        return overrides;
    }

    private LogConfig pushed(String... entries) {
        TopicState topic = new TopicState("t", new TopicId(1, 1), overrides(entries), new TreeMap<>());
        metadata.apply(new ClusterUpdate(true, new TreeMap<>(), 1, List.of(topic), List.of(), policy), 1);
        return settings.of(new TopicPartition("t", 0));
    }

    @Test
    void shouldSkipAnUnknownKeyAlone() {
        LogConfig config = pushed("cleanup.policy=compact", "of.a.later.version=true", "segment.bytes=2048");

        assertThat(config)
                .isEqualTo(FILE.withSegmentBytes(2_048).with(FILE.compaction().withPolicy(CleanupPolicy.COMPACT)));
    }

    @Test
    void shouldNeitherDeleteNorCompactUnderAnUnknownPolicy() {
        LogConfig config = pushed("cleanup.policy=compact,archive", "retention.ms=5");

        assertThat(config.compaction().policy().compacts()).isFalse();
        assertThat(config.retention()).isEqualTo(FILE.retention().withLimits(-1, -1));
    }

    @Test
    void shouldSuspendOnlyTheRemovalWhoseLimitIsNotUnderstood() {
        assertThat(pushed("retention.ms=30d").retention())
                .isEqualTo(FILE.retention().withLimits(-1, 2_000));
        assertThat(pushed("retention.bytes=1TB").retention())
                .isEqualTo(FILE.retention().withLimits(1_000, -1));
        assertThat(pushed("message.timestamp.type=Hybrid").retention().maxAgeMs())
                .isEqualTo(-1);
        assertThat(pushed("delete.retention.ms=-1").compaction().minLag()).isEqualTo(CompactionConfig.FOREVER);
        assertThat(pushed("min.compaction.lag.ms=1h", "max.compaction.lag.ms=5")
                        .compaction()
                        .minLag())
                .isEqualTo(CompactionConfig.FOREVER);
        assertThat(pushed("segment.bytes=1GB")).isEqualTo(FILE);
    }

    @Test
    void shouldLetTheMinimumLagWinOverALowerMaximum() {
        LogConfig config = pushed("cleanup.policy=compact", "min.compaction.lag.ms=9", "max.compaction.lag.ms=5");

        assertThat(config.compaction().policy()).isEqualTo(CleanupPolicy.COMPACT);
        assertThat(config.compaction().minLag()).isEqualTo(Duration.ofMillis(9));
    }

    @Test
    void shouldJudgeTheValueInForceAmongClusterBrokerAndTopic() {
        policy = policy.withConfigs(BrokerPolicy.CLUSTER, overrides("log.cleanup.policy=archive", "log.roll.ms=8"))
                .withConfigs(BROKER, overrides("log.retention.bytes=lots", "log.segment.bytes=2048"));

        LogConfig inheriting = pushed("retention.ms=5");
        assertThat(inheriting.retention()).isEqualTo(FILE.retention().withLimits(-1, -1));
        assertThat(inheriting.segments().age()).isEqualTo(Duration.ofMillis(8));
        assertThat(inheriting.segments().bytes()).isEqualTo(2_048);
        assertThat(pushed("cleanup.policy=delete", "retention.ms=5").retention())
                .isEqualTo(FILE.retention().withLimits(5, -1));
    }

    @Test
    void shouldCountWhatIsSkippedWhileItIsStored() {
        policy = policy.withConfigs(BROKER, overrides("log.tier=cold", "log.roll.ms=8"));
        pushed("retention.ms=30d", "tier=cold", "segment.ms=8");
        assertThat(metadata.skippedSettings()).isEqualTo(3);

        pushed("tier=cold");
        assertThat(metadata.skippedSettings()).isEqualTo(2);

        metadata.apply(new ClusterUpdate(true, new TreeMap<>(), 1, List.of(), List.of()), 1);
        assertThat(metadata.skippedSettings()).isZero();
    }

    @Test
    void shouldDescribeUnknownKeysAsSkipped() {
        List<ConfigEntry> broker =
                LiveConfig.ofBroker(BROKER, Map.of(), policy.withConfigs(BROKER, overrides("log.tier=cold")));

        assertThat(broker)
                .filteredOn(entry -> entry.doc().contains("skipped"))
                .extracting(ConfigEntry::key)
                .containsExactly("log.tier");
        assertThat(LiveConfig.ofTopic(overrides("tier=hot"), broker))
                .filteredOn(entry -> entry.doc().contains("skipped"))
                .extracting(ConfigEntry::value)
                .containsExactly("hot");
    }

    @Test
    void shouldLimitTimestampsOfThePastByTopicOrBroker() {
        assertThat(pushed().messages().earliestTimestampMs(10_000)).isZero();
        assertThat(pushed("message.timestamp.before.max.ms=1000").messages().earliestTimestampMs(10_000))
                .isEqualTo(9_000);
        assertThat(pushed("message.timestamp.before.max.ms=0", "message.timestamp.type=LogAppendTime")
                        .messages()
                        .earliestTimestampMs(10_000))
                .isZero();

        policy = policy.withConfigs(BROKER, overrides("log.message.timestamp.before.max.ms=10"));
        assertThat(pushed().messages().earliestTimestampMs(10_000)).isEqualTo(9_990);
        assertThat(pushed("message.timestamp.before.max.ms=" + Long.MAX_VALUE)
                        .messages()
                        .earliestTimestampMs(10_000))
                .isZero();
    }
}
