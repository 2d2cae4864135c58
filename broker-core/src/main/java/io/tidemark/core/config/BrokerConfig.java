package io.tidemark.core.config;

import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.model.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The configuration of a broker, by subject. Immutable; made by {@link #parse} from what stands in its file. */
public final class BrokerConfig {
    private final Config config;
    private final SortedMap<String, String> texts;

    private BrokerConfig(Config config, Map<String, String> texts) {
        this.texts = Collections.unmodifiableSortedMap(new TreeMap<>(texts));
        this.config = config;
    }

    /** The keys of a broker's file. */
    public static ConfigDef definition() {
        return BrokerKeys.ALL;
    }

    /** Reads a file's content. */
    public static ConfigOutcome<BrokerConfig> parse(Properties properties) {
        Map<String, String> texts = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> texts.put(key, properties.getProperty(key)));
        return parse(texts);
    }

    /** Reads texts by key; unknown keys are refused and all errors are collected. */
    public static ConfigOutcome<BrokerConfig> parse(Map<String, String> texts) {
        return parse(texts, Optional::empty, warning -> {});
    }

    /**
     * The same, with warnings, such as one for each key of Kafka that has no effect.
     *
     * @param hostName what a listener in Kafka's form without a host is advertised as
     */
    public static ConfigOutcome<BrokerConfig> parse(
            Map<String, String> file, Supplier<Optional<String>> hostName, Consumer<String> warnings) {
        List<String> errors = new ArrayList<>();
        FileTranslation translation = new FileTranslation(errors, warnings);
        Map<String, String> texts = translation.translate(file, hostName);
        Config values = ListenerKeys.definition(texts.keySet())
                .suggesting(KafkaBrokerKeys.names())
                .parse(texts, errors);
        if (errors.isEmpty()) {
            BrokerConfig config = new BrokerConfig(values, texts);
            config.check(errors);
            if (errors.isEmpty()) {
                KafkaKeys.warn(values, config.security(), warnings);
                return new ConfigOutcome.Valid<>(config);
            }
        }
        return new ConfigOutcome.Invalid<>(
                errors.stream().map(translation::explain).toList());
    }

    private void check(List<String> errors) {
        refuseShorter(errors, BrokerKeys.REPLICA_LAG_TIME_MAX, BrokerKeys.REPLICA_FETCH_WAIT_MAX);
        refuseSmaller(errors, BrokerKeys.REPLICA_FETCH_RESPONSE_MAX_BYTES, BrokerKeys.REPLICA_FETCH_MAX_BYTES);
        refuseShorter(errors, TopicKeys.SEGMENT_AGE.broker(), TopicKeys.SEGMENT_JITTER.broker());
        refuseShorter(errors, TopicKeys.MAX_COMPACTION_LAG.broker(), TopicKeys.MIN_COMPACTION_LAG.broker());
        refuseSmaller(errors, BrokerKeys.QUEUED_MAX_REQUEST_BYTES, TopicKeys.MAX_MESSAGE_BYTES.broker());
        refuseSmaller(errors, GroupKeys.MAX_SESSION, GroupKeys.MIN_SESSION);
        refuseSmaller(errors, GroupKeys.CONSUMER_SESSION, GroupKeys.CONSUMER_HEARTBEAT);
        refuseSmaller(errors, ShareKeys.SESSION, ShareKeys.HEARTBEAT);
        Addresses.check(config, errors);
        checkFaults(errors);
        if (!unresponsiveTimeout().isZero() && unresponsiveTimeout().toMillis() < 600) {
            errors.add("broker.unresponsive.timeout.ms must be 0 or at least 600, not "
                    + unresponsiveTimeout().toMillis());
        }
        if (errors.isEmpty()) {
            checkGroupsOfKeys(errors);
        }
    }

    private void checkGroupsOfKeys(List<String> errors) {
        try {
            KafkaKeys.read(config, security());
            sasl();
            remote();
        } catch (IllegalArgumentException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    private void refuseShorter(List<String> errors, ConfigKey<Duration> longer, ConfigKey<Duration> shorter) {
        refuseLess(
                errors,
                longer,
                config.value(longer).toMillis(),
                shorter,
                config.value(shorter).toMillis());
    }

    private void refuseSmaller(
            List<String> errors, ConfigKey<? extends Number> larger, ConfigKey<? extends Number> smaller) {
        refuseLess(
                errors,
                larger,
                config.value(larger).longValue(),
                smaller,
                config.value(smaller).longValue());
    }

    private static void refuseLess(
            List<String> errors, ConfigKey<?> larger, long largerValue, ConfigKey<?> smaller, long smallerValue) {
        if (largerValue < smallerValue) {
            errors.add("\"" + larger + "\" (" + largerValue + ") must not be less than \"" + smaller + "\" ("
                    + smallerValue + ")");
        }
    }

    private void checkFaults(List<String> errors) {
        try {
            FaultPlan.parse(config.value(BrokerKeys.FILE_FAULTS));
        } catch (IllegalArgumentException e) {
            errors.add("\"" + BrokerKeys.FILE_FAULTS + "\": " + e.getMessage());
        }
    }

    /** What the file says, in Tidemark's keys and plain numbers. Clients are shown this: a secret stands in a file of its own, which a key names. */
    public SortedMap<String, String> texts() {
        return texts;
    }

    public int brokerId() {
        return config.value(BrokerKeys.BROKER_ID);
    }

    /** Failure domain, or empty. */
    public String rack() {
        return config.value(BrokerKeys.BROKER_RACK);
    }

    /** Whether consumers may read from followers in their rack ({@code replica.selector.class}). */
    public boolean followerReads() {
        return config.value(RackKeys.FOLLOWER_READS);
    }

    /** TLS and ACLs. */
    public SecurityConfig security() {
        return SecurityKeys.read(config);
    }

    /** The listeners for Kafka's clients. */
    public KafkaConfig kafka() {
        return KafkaKeys.read(config, security());
    }

    /** Bearer tokens and re-authentication, for gRPC; {@link KafkaListenerConfig#sasl} has those of a Kafka listener. */
    public SaslConfig sasl() {
        return SaslKeys.read(config, List.of());
    }

    /** Empty if that listener does not offer GSSAPI. For the broker itself: the result's type is internal. */
    public Optional<KerberosConfig> kerberos(KafkaListenerConfig listener) {
        return KerberosKeys.read(listener, config);
    }

    /** The group coordinator. */
    public GroupsConfig groups() {
        return GroupKeys.read(config);
    }

    /** Whether internal topics may start with fewer replicas than their settings say, and get the others later. */
    public boolean internalTopicsGrow() {
        return config.value(GroupKeys.AUTO_GROW);
    }

    /** Whether a classic group with members may change to the consumer protocol. */
    public boolean groupsUpgrade() {
        return config.value(GroupKeys.MIGRATION).allows(GroupKeys.MigrationPolicy.UPGRADE);
    }

    /** Whether a group of the consumer protocol becomes classic once all its members are. */
    public boolean groupsDowngrade() {
        return config.value(GroupKeys.MIGRATION).allows(GroupKeys.MigrationPolicy.DOWNGRADE);
    }

    /** The transaction coordinator. */
    public TransactionsConfig transactions() {
        return TransactionKeys.read(config);
    }

    /** The store of tiered topics. */
    public RemoteConfig remote() {
        return RemoteKeys.read(config);
    }

    /** Where the files of links' sources are; empty if this broker has none. */
    public Optional<Path> mirrorSources() {
        return Optional.of(config.value(BrokerKeys.MIRROR_SOURCES_DIR))
                .filter(name -> !name.isEmpty())
                .map(name -> Path.of(name).toAbsolutePath());
    }

    /** The audit log. */
    public AuditConfig audit() {
        return AuditKeys.read(config);
    }

    public ZooKeeperConfig zooKeeper() {
        return new ZooKeeperConfig(
                config.value(BrokerKeys.ZOOKEEPER_CONNECT),
                config.value(BrokerKeys.ZOOKEEPER_SESSION_TIMEOUT),
                Optional.of(config.value(BrokerKeys.ZOOKEEPER_DIGEST_FILE))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of));
    }

    /** Whether ended processes are noticed before their sessions end ({@code controller.fast.detection}). */
    public boolean fastDetection() {
        return config.value(BrokerKeys.CONTROLLER_FAST_DETECTION);
    }

    /** How long a registered broker may be unreachable or stalled; zero for any time ({@code broker.unresponsive.timeout.ms}). */
    public Duration unresponsiveTimeout() {
        return config.value(BrokerKeys.BROKER_UNRESPONSIVE_TIMEOUT);
    }

    /** The time between samples of consumer lag; zero for none ({@code group.lag.sample.interval.ms}). */
    public Duration groupLagInterval() {
        return config.value(BrokerKeys.GROUP_LAG_INTERVAL);
    }

    /** How often leadership goes back to first replicas; empty for never ({@code auto.leader.rebalance.enable}). */
    public Optional<Duration> leaderRebalanceInterval() {
        return config.value(BrokerKeys.AUTO_LEADER_REBALANCE)
                ? Optional.of(config.value(BrokerKeys.LEADER_IMBALANCE_CHECK_INTERVAL))
                : Optional.empty();
    }

    public Listener clientListener() {
        return listener(BrokerKeys.LISTENERS, BrokerKeys.ADVERTISED_LISTENERS);
    }

    public Listener peerListener() {
        return listener(BrokerKeys.PEER_LISTENERS, BrokerKeys.PEER_ADVERTISED_LISTENERS);
    }

    /** What to dial instead of an address that a peer advertises ({@code peer.endpoints.override}). */
    public Map<Endpoint, Endpoint> peerOverrides() {
        return config.value(BrokerKeys.PEER_ENDPOINTS_OVERRIDE);
    }

    public Listener httpListener() {
        return listener(BrokerKeys.HTTP_LISTENERS, BrokerKeys.HTTP_ADVERTISED_LISTENERS);
    }

    private Listener listener(ConfigKey<Endpoint> bind, ConfigKey<Optional<Endpoint>> advertised) {
        return new Listener(config.value(bind), config.value(advertised));
    }

    public StorageConfig storage() {
        List<Path> directories = config.value(BrokerKeys.LOG_DIRS).stream()
                .map(directory -> Path.of(directory).toAbsolutePath().normalize())
                .toList();
        return new StorageConfig(
                directories,
                config.value(BrokerKeys.NUM_RECOVERY_THREADS),
                config.value(TopicKeys.FLUSH_INTERVAL.broker()),
                config.value(BrokerKeys.LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL),
                config.value(BrokerKeys.FILE_FAULTS),
                config.value(BrokerKeys.HOLD_UNFORCED_WRITES));
    }

    /** Replicas that may be assigned to this broker; 0 if that follows from the limits of its process. */
    public int maxPartitionsPerBroker() {
        return config.value(BrokerKeys.MAX_PARTITIONS_PER_BROKER);
    }

    /** Threads of each listener; 0 if that follows from the machine ({@code num.network.threads}). */
    public int networkThreads() {
        return config.value(BrokerKeys.NUM_NETWORK_THREADS);
    }

    /** Threads that wait for disks; 0 if that follows from the machine ({@code num.io.threads}). */
    public int ioThreads() {
        return config.value(BrokerKeys.NUM_IO_THREADS);
    }

    /** How much of each log directory's file system is kept free. */
    public DiskSpaceConfig diskSpace() {
        return new DiskSpaceConfig(
                config.value(BrokerKeys.LOG_DIR_MIN_FREE_BYTES),
                config.value(BrokerKeys.LOG_DIR_MIN_FREE_RATIO),
                config.value(BrokerKeys.LOG_DIR_BALLAST_BYTES));
    }

    /** What a log runs with whose topic sets nothing of its own. */
    public LogConfig log() {
        return TopicConfig.defaults(config);
    }

    public CleanerConfig cleaner() {
        return new CleanerConfig(
                config.value(BrokerKeys.LOG_CLEANER_THREADS),
                config.value(BrokerKeys.LOG_CLEANER_DEDUPE_BUFFER),
                config.value(BrokerKeys.LOG_CLEANER_IO_BUFFER),
                config.value(BrokerKeys.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND),
                config.value(BrokerKeys.LOG_CLEANER_BACKOFF));
    }

    /** {@code log.cleaner.replica.wait.max.ms}. */
    public Duration deletionWaitMax() {
        return config.value(BrokerKeys.LOG_CLEANER_REPLICA_WAIT_MAX);
    }

    /** {@code log.cleaner.compare.interval.ms}; zero for never. */
    public Duration keyCompareInterval() {
        return config.value(BrokerKeys.LOG_CLEANER_COMPARE_INTERVAL);
    }

    /** {@code transaction.flush.mode}. */
    public FlushMode transactionFlushMode() {
        return config.value(TransactionKeys.FLUSH_MODE);
    }

    public MaintenanceConfig maintenance() {
        return new MaintenanceConfig(
                config.value(BrokerKeys.LOG_RETENTION_CHECK_INTERVAL),
                config.value(BrokerKeys.LOG_SCRUB_BYTES_PER_SECOND),
                config.value(BrokerKeys.LOG_SCRUB_START_BYTES));
    }

    public TopicDefaults topicDefaults() {
        return new TopicDefaults(
                config.value(BrokerKeys.NUM_PARTITIONS),
                config.value(BrokerKeys.DEFAULT_REPLICATION_FACTOR),
                config.value(TopicKeys.MIN_INSYNC_REPLICAS.broker()),
                config.value(TopicKeys.UNCLEAN_LEADER_ELECTION.broker()));
    }

    public ReplicationConfig replication() {
        return new ReplicationConfig(
                config.value(BrokerKeys.REPLICA_LAG_TIME_MAX),
                config.value(BrokerKeys.NUM_REPLICA_FETCHERS),
                config.value(BrokerKeys.REPLICA_FETCH_MAX_BYTES),
                config.value(BrokerKeys.REPLICA_FETCH_RESPONSE_MAX_BYTES),
                config.value(BrokerKeys.REPLICA_FETCH_WAIT_MAX),
                config.value(BrokerKeys.REPLICA_FETCH_MIN_BYTES),
                config.value(BrokerKeys.REPLICA_FETCH_BACKOFF),
                config.value(BrokerKeys.REPLICA_TRUNCATION),
                highWatermarkCheckpointInterval());
    }

    /** Whether {@code num.replica.fetchers} is given. If not, a broker with many processors uses more than its default. */
    public boolean setsReplicaFetchers() {
        return config.given(BrokerKeys.NUM_REPLICA_FETCHERS).isPresent();
    }

    /** The flush interval stands in for a checkpoint interval that is not given. */
    private Duration highWatermarkCheckpointInterval() {
        return config.given(BrokerKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL)
                .or(() -> config.value(TopicKeys.FLUSH_INTERVAL.broker()))
                .orElseGet(() -> config.value(BrokerKeys.HIGH_WATERMARK_CHECKPOINT_INTERVAL));
    }

    public RequestConfig requests() {
        return new RequestConfig(
                config.value(BrokerKeys.QUEUED_MAX_REQUEST_BYTES),
                config.value(BrokerKeys.PEER_QUEUED_MAX_REQUEST_BYTES),
                config.value(BrokerKeys.FETCH_MAX_BYTES));
    }

    public ControlledShutdownConfig controlledShutdown() {
        return new ControlledShutdownConfig(
                config.value(BrokerKeys.CONTROLLED_SHUTDOWN_ENABLE),
                config.value(BrokerKeys.CONTROLLED_SHUTDOWN_MAX_RETRIES),
                config.value(BrokerKeys.CONTROLLED_SHUTDOWN_RETRY_BACKOFF));
    }
}
