package io.tidemark.core.config;

import io.tidemark.model.Endpoint;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of a broker's file, with the names and defaults that operators know. {@link TopicKeys} has those that topics override. */
final class BrokerKeys {
    static final ConfigKey<Integer> BROKER_ID =
            ConfigKey.integer("broker.id", 0, Integer.MAX_VALUE).doc("This broker's id, unique in the cluster.");
    static final ConfigKey<String> BROKER_RACK = ConfigKey.string("broker.rack")
            .withDefault("")
            .doc("Failure domain; replicas of a partition are spread over racks, and consumers read in their own.");
    static final ConfigKey<List<String>> LOG_DIRS =
            ConfigKey.list("log.dirs").doc("Directories that hold the logs, separated by commas.");

    static final ConfigKey<Long> LOG_DIR_BALLAST_BYTES = ConfigKey.longInteger(
                    "log.dir.ballast.bytes", 0, Long.MAX_VALUE)
            .withDefault("0")
            .doc("Size of the file named ballast in each log directory, which an operator can delete to free space.");
    static final ConfigKey<Long> LOG_DIR_MIN_FREE_BYTES = ConfigKey.longInteger(
                    "log.dir.min.free.bytes", 0, Long.MAX_VALUE)
            .withDefault("536870912")
            .doc(
                    "Free space below which produces are refused; below half of it, followers stop replicating. 0 turns both off.");
    static final ConfigKey<Double> LOG_DIR_MIN_FREE_RATIO = ConfigKey.ratio("log.dir.min.free.ratio")
            .withDefault("0.05")
            .doc("The same minimum as a fraction of the file system; the lower of the two applies.");
    static final ConfigKey<String> ZOOKEEPER_CONNECT = ConfigKey.of(
                    "zookeeper.connect", "host:port,host:port/chroot", BrokerKeys::connectString)
            .doc("ZooKeeper ensemble, with an optional chroot at the end.");
    static final ConfigKey<Duration> ZOOKEEPER_SESSION_TIMEOUT = ConfigKey.millis("zookeeper.session.timeout.ms", 500)
            .withDefault("6000")
            .doc("How long a broker stays registered without contact with ZooKeeper.");

    static final ConfigKey<String> ZOOKEEPER_DIGEST_FILE = ConfigKey.string("zookeeper.digest.file")
            .withDefault("")
            .doc(
                    "File with one line, user:password, for digest authentication; nodes are then created for that user alone. Needs a chroot.");
    static final ConfigKey<Boolean> CONTROLLER_FAST_DETECTION = ConfigKey.bool("controller.fast.detection")
            .withDefault("true")
            .doc("Whether a dead broker process is detected at once, or only when its ZooKeeper session expires.");

    static final ConfigKey<Duration> BROKER_UNRESPONSIVE_TIMEOUT = ConfigKey.millis("broker.unresponsive.timeout.ms", 0)
            .withDefault("6000")
            .doc(
                    "How long a registered broker may be unreachable or stalled before it is reported; its leaderships move within twice this time. 0 turns this off; otherwise at least 600.");

    static final ConfigKey<Duration> GROUP_LAG_INTERVAL = ConfigKey.millis("group.lag.sample.interval.ms", 0)
            .withDefault("15000")
            .doc(
                    "Time between two measurements of consumer lag for the metrics and the status page. 0 turns them off.");

    static final ConfigKey<Boolean> AUTO_LEADER_REBALANCE = ConfigKey.bool("auto.leader.rebalance.enable")
            .withDefault("true")
            .doc("Whether leadership periodically returns to preferred replicas; the controller's setting applies.");
    static final ConfigKey<Duration> LEADER_IMBALANCE_CHECK_INTERVAL = ConfigKey.millis(
                    "leader.imbalance.check.interval.ms", 1_000)
            .withDefault("300000")
            .doc("Interval between automatic preferred leader elections.");

    static final ConfigKey<Endpoint> LISTENERS = listener("listeners", "client", 9092)
            .doc("Where clients connect. Also takes Kafka's form, such as PLAINTEXT://host:port.");
    static final ConfigKey<Optional<Endpoint>> ADVERTISED_LISTENERS =
            advertised("advertised.listeners", "client").doc("The address that clients get in metadata.");
    static final ConfigKey<Endpoint> PEER_LISTENERS =
            listener("peer.listeners", "peer", 9093).doc("Where other brokers and the controller connect.");
    static final ConfigKey<Optional<Endpoint>> PEER_ADVERTISED_LISTENERS =
            advertised("peer.advertised.listeners", "peer").doc("The address that other brokers connect to.");
    static final ConfigKey<Map<Endpoint, Endpoint>> PEER_ENDPOINTS_OVERRIDE = ConfigKey.of(
                    "peer.endpoints.override", "host:port=host:port, separated by commas", BrokerKeys::overrides)
            .withDefault("")
            .doc("The address that this broker connects to (right) instead of one that a peer advertises (left).");
    static final ConfigKey<Endpoint> HTTP_LISTENERS =
            listener("http.listeners", "http", 9094).doc("Where /metrics, /healthz and /readyz are served.");
    static final ConfigKey<Optional<Endpoint>> HTTP_ADVERTISED_LISTENERS =
            advertised("http.advertised.listeners", "http").doc("The HTTP address that is published for monitoring.");

    static final ConfigKey<Integer> NUM_PARTITIONS = ConfigKey.integer("num.partitions", 1, 10_000)
            .withDefault("1")
            .doc("Default number of partitions of a new topic.");
    static final ConfigKey<Integer> DEFAULT_REPLICATION_FACTOR = ConfigKey.integer("default.replication.factor", 1, 100)
            .withDefault("1")
            .doc("Default replication factor of a new topic.");

    static final ConfigKey<Duration> REPLICA_LAG_TIME_MAX = ConfigKey.millis("replica.lag.time.max.ms", 1)
            .withDefault("30000")
            .doc("A follower that has not caught up for this long leaves the ISR.");
    static final ConfigKey<Integer> NUM_REPLICA_FETCHERS = ConfigKey.integer("num.replica.fetchers", 1, 64)
            .withDefault("1")
            .doc(
                    "Fetcher loops per leader, divided among the log directories, of which up to 8 get at least one each. If it is not set, 16 or more processors raise it to one for every 8, at most 4.");
    static final ConfigKey<Integer> REPLICA_FETCH_MAX_BYTES = ConfigKey.integer(
                    "replica.fetch.max.bytes", 1, Integer.MAX_VALUE)
            .withDefault("1048576")
            .doc("Bytes per partition in a follower's fetch; the first batch is returned whole.");
    static final ConfigKey<Integer> REPLICA_FETCH_RESPONSE_MAX_BYTES = ConfigKey.integer(
                    "replica.fetch.response.max.bytes", 1, Integer.MAX_VALUE)
            .withDefault("10485760")
            .doc("Largest response to a follower's fetch, in bytes.");
    static final ConfigKey<Duration> REPLICA_FETCH_WAIT_MAX = ConfigKey.millis("replica.fetch.wait.max.ms", 1)
            .withDefault("500")
            .doc("Longest time that a follower's fetch waits at the leader for new records.");
    static final ConfigKey<Integer> REPLICA_FETCH_MIN_BYTES = ConfigKey.integer(
                    "replica.fetch.min.bytes", 1, Integer.MAX_VALUE)
            .withDefault("1")
            .doc("A follower's fetch returns as soon as this many bytes are available.");
    static final ConfigKey<Duration> REPLICA_FETCH_BACKOFF = ConfigKey.millis("replica.fetch.backoff.ms", 0)
            .withDefault("1000")
            .doc("Longest pause after a follower's fetch that failed; pauses begin at 20 ms and double.");
    static final ConfigKey<TruncationMode> REPLICA_TRUNCATION = ConfigKey.oneOf(
                    "replica.truncation", TruncationMode.class)
            .withDefault("leader-epoch")
            .doc("Where a new follower truncates its log; high-watermark can lose acknowledged records.");
    static final ConfigKey<Duration> HIGH_WATERMARK_CHECKPOINT_INTERVAL = ConfigKey.millis(
                    "replica.high.watermark.checkpoint.interval.ms", 1)
            .withDefault("5000")
            .doc("Interval between high watermark checkpoints; log.flush.interval.ms applies if only that is set.");

    static final ConfigKey<Integer> LOG_INDEX_SIZE_MAX_BYTES = ConfigKey.integer(
                    "log.index.size.max.bytes", 8, Integer.MAX_VALUE)
            .withDefault("10485760")
            .doc("Largest size of an index file; a segment rolls when one of its indexes is full.");
    static final ConfigKey<Integer> LOG_CLEANER_THREADS =
            ConfigKey.integer("log.cleaner.threads", 0, 64).withDefault("1").doc("Logs cleaned at the same time.");
    static final ConfigKey<Long> LOG_CLEANER_DEDUPE_BUFFER = ConfigKey.longInteger(
                    "log.cleaner.dedupe.buffer.size", 1 << 20, 64L << 30)
            .withDefault("134217728")
            .doc(
                    "Memory for the keys of one pass, all cleaner threads together; at most an eighth of a heap below 1 GiB."
                            + " A bitmap of superseded records uses up to an eighth more.");
    static final ConfigKey<Integer> LOG_CLEANER_IO_BUFFER = ConfigKey.integer(
                    "log.cleaner.io.buffer.size", 512, 1 << 30)
            .withDefault("262144")
            .doc("Memory for reading and writing, all cleaner threads together; it grows for a larger batch."
                    + " Half of a thread's share is read in one step; larger steps delay appends on a busy machine.");
    static final ConfigKey<Long> LOG_CLEANER_IO_MAX_BYTES_PER_SECOND = ConfigKey.longInteger(
                    "log.cleaner.io.max.bytes.per.second", 1, Long.MAX_VALUE)
            .withDefault(Long.toString(Long.MAX_VALUE))
            .doc("Bytes that the cleaner reads and writes in a second, all threads together.");
    static final ConfigKey<Duration> LOG_CLEANER_BACKOFF = ConfigKey.millis("log.cleaner.backoff.ms", 0)
            .withDefault("15000")
            .doc("How long the cleaner waits when there is nothing to clean.");
    static final ConfigKey<Duration> LOG_CLEANER_REPLICA_WAIT_MAX = ConfigKey.age("log.cleaner.replica.wait.max.ms", 0)
            .withDefault("604800000")
            .doc(
                    "How long a tombstone or marker stays beyond delete.retention.ms for a replica that lacks it. A replica that returns later is copied afresh.");
    static final ConfigKey<Duration> LOG_CLEANER_COMPARE_INTERVAL = ConfigKey.age("log.cleaner.compare.interval.ms", 0)
            .withDefault("86400000")
            .doc("How often the replicas of a compacted partition compare their keys; 0 for never.");
    static final ConfigKey<Duration> LOG_RETENTION_CHECK_INTERVAL = ConfigKey.millis(
                    "log.retention.check.interval.ms", 1)
            .withDefault("300000")
            .doc("Interval between checks for segments to delete.");
    static final ConfigKey<Long> LOG_SCRUB_BYTES_PER_SECOND = ConfigKey.longInteger(
                    "log.scrub.bytes.per.second", 0, Long.MAX_VALUE)
            .withDefault("1048576")
            .doc("Rate at which sealed segments are read and checked; 0 for never.");
    static final ConfigKey<Long> LOG_SCRUB_START_BYTES = ConfigKey.longInteger(
                    "log.scrub.start.bytes", 0, Long.MAX_VALUE)
            .withDefault("268435456")
            .doc(
                    "How much of its logs a broker checks before it registers; if it finds damage, it registers as a broker that may have lost records.");
    static final ConfigKey<FlushMode> LOG_FLUSH_MODE = ConfigKey.oneOf("log.flush.mode", FlushMode.class)
            .withDefault("async")
            .doc("Whether acks=all waits for replicas to append a record (async) or to flush it (sync).");
    static final ConfigKey<Duration> LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL = ConfigKey.millis(
                    "log.flush.offset.checkpoint.interval.ms", 1)
            .withDefault("60000")
            .doc("Interval between recovery point checkpoints.");
    static final ConfigKey<Integer> MAX_PARTITIONS_PER_BROKER = ConfigKey.integer(
                    "max.partitions.per.broker", 0, 1_000_000)
            .withDefault("0")
            .doc(
                    "Replicas that may be assigned to this broker; 0 derives the number from its file descriptors and heap.");
    static final ConfigKey<Integer> NUM_NETWORK_THREADS = ConfigKey.integer("num.network.threads", 0, 1_024)
            .withDefault("0")
            .doc(
                    "Threads of each gRPC listener, and of the Kafka listeners together; they do all the work of a request. 0 is one for each processor.");
    static final ConfigKey<Integer> NUM_IO_THREADS = ConfigKey.integer("num.io.threads", 0, 1_024)
            .withDefault("0")
            .doc(
                    "Threads that wait for disks, for all log directories together. 0 is one for each processor, and at least 4.");
    static final ConfigKey<Integer> NUM_RECOVERY_THREADS = ConfigKey.integer("num.recovery.threads.per.data.dir", 0, 64)
            .withDefault("0")
            .doc(
                    "Logs of a directory that are checked at the same time after a crash. 0 derives it from num.io.threads; 1 suits a spinning disk.");
    static final ConfigKey<Duration> PRODUCER_ID_EXPIRATION = ConfigKey.age("producer.id.expiration.ms", 1)
            .withDefault("86400000")
            .doc("How long the state of an inactive producer is kept.");

    static final ConfigKey<Long> QUEUED_MAX_REQUEST_BYTES = ConfigKey.longInteger(
                    "queued.max.request.bytes", 1, Long.MAX_VALUE)
            .withDefault("67108864")
            .doc("Memory for clients' requests, for gRPC and Kafka each; at the limit the broker stops reading.");
    static final ConfigKey<Long> PEER_QUEUED_MAX_REQUEST_BYTES = ConfigKey.longInteger(
                    "peer.queued.max.request.bytes", 1, Long.MAX_VALUE)
            .withDefault("67108864")
            .doc("Memory for requests of brokers and the controller; at the limit the broker stops reading.");
    static final ConfigKey<Integer> FETCH_MAX_BYTES = ConfigKey.integer("fetch.max.bytes", 1_024, Integer.MAX_VALUE)
            .withDefault("57671680")
            .doc("Largest response to a consumer's fetch; values above 50 MiB count as 50 MiB.");

    static final ConfigKey<Boolean> CONTROLLED_SHUTDOWN_ENABLE = ConfigKey.bool("controlled.shutdown.enable")
            .withDefault("true")
            .doc("Whether a broker moves its leaderships to other brokers before it stops.");
    static final ConfigKey<Integer> CONTROLLED_SHUTDOWN_MAX_RETRIES = ConfigKey.integer(
                    "controlled.shutdown.max.retries", 0, 100)
            .withDefault("3")
            .doc("Retries of a controlled shutdown that fails.");
    static final ConfigKey<Duration> CONTROLLED_SHUTDOWN_RETRY_BACKOFF = ConfigKey.millis(
                    "controlled.shutdown.retry.backoff.ms", 0)
            .withDefault("5000")
            .doc("Pause between attempts at a controlled shutdown.");

    static final ConfigKey<String> MIRROR_SOURCES_DIR = ConfigKey.string("mirror.sources.dir")
            .withDefault("")
            .doc("Directory with a file NAME.properties for each source of a link. Every broker needs the same files.");

    static final ConfigKey<String> FILE_FAULTS = ConfigKey.string("internal.file.faults")
            .withDefault("")
            .hidden()
            .doc("For tests: file operations that fail.");
    static final ConfigKey<Boolean> HOLD_UNFORCED_WRITES = ConfigKey.bool("internal.file.hold.unforced")
            .withDefault("false")
            .hidden()
            .doc("For tests: unflushed writes are lost when the process ends.");

    static final ConfigDef ALL = new ConfigDef(List.of(
                    BROKER_ID,
                    BROKER_RACK,
                    LOG_DIRS,
                    LOG_DIR_BALLAST_BYTES,
                    LOG_DIR_MIN_FREE_BYTES,
                    LOG_DIR_MIN_FREE_RATIO,
                    ZOOKEEPER_CONNECT,
                    ZOOKEEPER_SESSION_TIMEOUT,
                    ZOOKEEPER_DIGEST_FILE,
                    SecurityKeys.PROTOCOL,
                    SecurityKeys.CERT_FILE,
                    SecurityKeys.KEY_FILE,
                    SecurityKeys.CA_FILE,
                    SecurityKeys.RELOAD_INTERVAL,
                    SecurityKeys.ZOOKEEPER_CERT_FILE,
                    SecurityKeys.ACL_ENABLE,
                    SecurityKeys.SUPER_USERS,
                    SecurityKeys.KAFKA_SUPER_USERS,
                    SecurityKeys.ALLOW_EVERYONE,
                    SecurityKeys.MAPPING_RULES,
                    CONTROLLER_FAST_DETECTION,
                    BROKER_UNRESPONSIVE_TIMEOUT,
                    GROUP_LAG_INTERVAL,
                    AUTO_LEADER_REBALANCE,
                    LEADER_IMBALANCE_CHECK_INTERVAL,
                    LISTENERS,
                    ADVERTISED_LISTENERS,
                    PEER_LISTENERS,
                    PEER_ADVERTISED_LISTENERS,
                    PEER_ENDPOINTS_OVERRIDE,
                    HTTP_LISTENERS,
                    HTTP_ADVERTISED_LISTENERS,
                    KafkaKeys.LISTENERS,
                    KafkaKeys.ADVERTISED_LISTENERS,
                    KafkaKeys.PROTOCOL,
                    KafkaKeys.PROTOCOL_MAP,
                    KafkaKeys.CLIENT_AUTH,
                    KafkaKeys.SASL_MECHANISMS,
                    KafkaKeys.PLAIN_WITHOUT_TLS,
                    KafkaKeys.MAX_IDLE,
                    KafkaKeys.AUTO_CREATE_TOPICS,
                    GroupKeys.PARTITIONS,
                    GroupKeys.REPLICATION_FACTOR,
                    GroupKeys.AUTO_GROW,
                    GroupKeys.SEGMENT_BYTES,
                    GroupKeys.COMMIT_TIMEOUT,
                    GroupKeys.RETENTION_MINUTES,
                    GroupKeys.RETENTION_CHECK,
                    GroupKeys.METADATA_BYTES,
                    GroupKeys.MIN_SESSION,
                    GroupKeys.MAX_SESSION,
                    GroupKeys.INITIAL_DELAY,
                    GroupKeys.MAX_SIZE,
                    GroupKeys.CONSUMER_MAX_SIZE,
                    GroupKeys.MIGRATION,
                    GroupKeys.CONSUMER_SESSION,
                    GroupKeys.CONSUMER_HEARTBEAT,
                    GroupKeys.CONSUMER_MIN_SESSION,
                    GroupKeys.CONSUMER_MAX_SESSION,
                    GroupKeys.CONSUMER_MIN_HEARTBEAT,
                    GroupKeys.CONSUMER_MAX_HEARTBEAT,
                    GroupKeys.MEMORY_BYTES,
                    TransactionKeys.PARTITIONS,
                    TransactionKeys.REPLICATION_FACTOR,
                    TransactionKeys.MIN_ISR,
                    TransactionKeys.SEGMENT_BYTES,
                    TransactionKeys.MAX_TIMEOUT,
                    TransactionKeys.ID_EXPIRATION,
                    TransactionKeys.MEMORY_BYTES,
                    TransactionKeys.FLUSH_MODE,
                    AuditKeys.ENABLE,
                    AuditKeys.DIRECTORY,
                    AuditKeys.FILE_BYTES,
                    AuditKeys.FILES,
                    NUM_PARTITIONS,
                    DEFAULT_REPLICATION_FACTOR,
                    REPLICA_LAG_TIME_MAX,
                    NUM_REPLICA_FETCHERS,
                    REPLICA_FETCH_MAX_BYTES,
                    REPLICA_FETCH_RESPONSE_MAX_BYTES,
                    REPLICA_FETCH_WAIT_MAX,
                    REPLICA_FETCH_MIN_BYTES,
                    REPLICA_FETCH_BACKOFF,
                    REPLICA_TRUNCATION,
                    RackKeys.FOLLOWER_READS,
                    HIGH_WATERMARK_CHECKPOINT_INTERVAL,
                    LOG_INDEX_SIZE_MAX_BYTES,
                    LOG_CLEANER_THREADS,
                    LOG_CLEANER_DEDUPE_BUFFER,
                    LOG_CLEANER_IO_BUFFER,
                    LOG_CLEANER_IO_MAX_BYTES_PER_SECOND,
                    LOG_CLEANER_BACKOFF,
                    LOG_CLEANER_REPLICA_WAIT_MAX,
                    LOG_CLEANER_COMPARE_INTERVAL,
                    LOG_RETENTION_CHECK_INTERVAL,
                    LOG_SCRUB_BYTES_PER_SECOND,
                    LOG_SCRUB_START_BYTES,
                    LOG_FLUSH_MODE,
                    LOG_FLUSH_OFFSET_CHECKPOINT_INTERVAL,
                    MAX_PARTITIONS_PER_BROKER,
                    NUM_NETWORK_THREADS,
                    NUM_IO_THREADS,
                    NUM_RECOVERY_THREADS,
                    PRODUCER_ID_EXPIRATION,
                    QUEUED_MAX_REQUEST_BYTES,
                    PEER_QUEUED_MAX_REQUEST_BYTES,
                    FETCH_MAX_BYTES,
                    CONTROLLED_SHUTDOWN_ENABLE,
                    CONTROLLED_SHUTDOWN_MAX_RETRIES,
                    CONTROLLED_SHUTDOWN_RETRY_BACKOFF,
                    MIRROR_SOURCES_DIR,
                    FILE_FAULTS,
                    HOLD_UNFORCED_WRITES))
            .with(TopicKeys.brokerKeys())
            .with(ShareKeys.ALL)
            .with(RemoteKeys.ALL)
            .with(SaslKeys.ALL);

    private BrokerKeys() {}

    private static ConfigKey<Endpoint> listener(String name, String scheme, int defaultPort) {
        return ConfigKey.of(name, scheme + "://host:port", text -> endpoint(text, scheme))
                .withDefault(scheme + "://127.0.0.1:" + defaultPort);
    }

    private static ConfigKey<Optional<Endpoint>> advertised(String name, String scheme) {
        return ConfigKey.of(
                        name,
                        scheme + "://host:port",
                        text -> text.isEmpty() ? Optional.<Endpoint>empty() : Optional.of(endpoint(text, scheme)))
                .withDefault("");
    }

    private static Endpoint endpoint(String text, String scheme) {
        String prefix = scheme + "://";
        if (!text.startsWith(prefix)) {
            throw new IllegalArgumentException("expected " + prefix + "host:port");
        }
        return Endpoint.parse(text.substring(prefix.length()));
    }

    private static Map<Endpoint, Endpoint> overrides(String text) {
        Map<Endpoint, Endpoint> overrides = new HashMap<>();
        for (String pair : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] sides = pair.split("=", -1);
            if (sides.length != 2
                    || overrides.put(Endpoint.parse(sides[0].trim()), Endpoint.parse(sides[1].trim())) != null) {
                throw new IllegalArgumentException("expected host:port=host:port, once for each advertised address");
            }
        }
        return Map.copyOf(overrides);
    }

    private static String connectString(String text) {
        int slash = text.indexOf('/');
        String chroot = slash < 0 ? "" : text.substring(slash);
        if (chroot.endsWith("/") || chroot.contains("//")) {
            throw new IllegalArgumentException("expected a chroot like /path after the hosts");
        }
        Arrays.stream((slash < 0 ? text : text.substring(0, slash)).split(",", -1))
                .forEach(server -> Endpoint.parse(server.trim()));
        return text;
    }
}
