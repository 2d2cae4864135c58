package io.tidemark.server.broker;

import io.tidemark.core.checkpoint.BootId;
import io.tidemark.core.checkpoint.BrokerEpochFile;
import io.tidemark.core.checkpoint.BrokerEpochStamp;
import io.tidemark.core.checkpoint.CleanShutdownMarker;
import io.tidemark.core.checkpoint.ClusterMarkFiles;
import io.tidemark.core.checkpoint.ContinuityProof;
import io.tidemark.core.checkpoint.MetaProperties;
import io.tidemark.core.checkpoint.MetaPropertiesFile;
import io.tidemark.core.checkpoint.OffsetCheckpointFile;
import io.tidemark.core.checkpoint.StoredValue;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.log.LogFlushers;
import io.tidemark.core.log.StartCheck;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Randomness;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log directories of this broker: whose they are, what they can prove, and their logs. Opened on the lifecycle thread. */
final class Storage {
    private static final Logger LOG = LoggerFactory.getLogger(Storage.class);
    private static final int PROGRESS_EVERY = 100;

    private final BrokerConfig config;
    private final BrokerEnvironment environment;
    private final Files files;
    private final List<Path> paths;
    private final BootId bootId;
    private final Randomness randomness;
    private final LogFlushers flushers;
    private final ClusterMarkFiles marks;
    private final List<String> directoryIds = new ArrayList<>();
    private long continuedEpoch = BrokerRegistration.PROVES_NOTHING;

    Storage(BrokerConfig config, BrokerEnvironment environment) {
        this.config = config;
        this.environment = environment;
        this.files = environment.files();
        this.paths = config.storage().logDirectories();
        this.bootId = environment.bootId();
        this.randomness = environment.randomness("directory");
        int flushersPerDirectory = flushersPerDirectory(config, environment, paths.size());
        this.flushers =
                LogFlushers.onLoops(paths, flushersPerDirectory, environment.loops(), environment.storageFailures());
        this.marks = new ClusterMarkFiles(files, paths);
    }

    private static int flushersPerDirectory(BrokerConfig config, BrokerEnvironment environment, int directories) {
        if (config.log().flush().mode() == FlushMode.SYNC) {
            return environment.syncFlushers(directories);
        }
        return config.transactionFlushMode() == FlushMode.SYNC
                ? environment.threadCounts().perDirectory(directories)
                : 1;
    }

    /** The cluster that the directories belong to, if any of them was used before. */
    Optional<String> clusterId() throws StartFailure {
        Optional<String> found = Optional.empty();
        for (Path path : paths) {
            Optional<MetaProperties> meta = meta(path);
            if (meta.isPresent() && found.isEmpty()) {
                found = meta.map(MetaProperties::clusterId);
            }
        }
        return found;
    }

    /** The highest storage format of any directory. */
    int format() {
        return paths.stream()
                .mapToInt(path -> new MetaPropertiesFile(files, path).format())
                .max()
                .orElse(StorageFormat.FIRST);
    }

    /** Marks the claimed directories with the cluster's storage format, durably, so that older builds refuse them. */
    void raiseFormat(int format) {
        paths.forEach(path -> new MetaPropertiesFile(files, path).raiseFormat(format));
    }

    /**
     * Makes the directories this broker's, or refuses them: those that are somebody else's, and those that are empty but
     * {@linkplain NewDirectories not new}. Nothing is written before all are accepted.
     *
     * @param format the storage format that new directories get
     */
    void claim(String clusterId, int format) throws StartFailure {
        List<Path> unclaimed = new ArrayList<>();
        List<Path> inUse = new ArrayList<>();
        for (Path path : paths) {
            Optional<MetaProperties> meta = meta(path);
            if (meta.isPresent()) {
                refuseForeign(path, meta.get(), clusterId);
                inUse.add(path);
            } else {
                unclaimed.add(path);
            }
        }
        NewDirectories fresh = new NewDirectories(files);
        if (inUse.isEmpty()) {
            fresh.begin(unclaimed);
        } else {
            for (Path path : unclaimed) {
                fresh.requirePermission(path, inUse.getFirst() + " is in use");
            }
        }
        for (Path path : paths) {
            directoryIds.add(directoryId(path, clusterId, format));
            fresh.claimed(path);
        }
    }

    /** Whether every directory is allowed to be new, so that it does not matter whether the cluster knows this broker. */
    boolean isAllowedToBeEmpty() {
        return paths.stream().allMatch(new NewDirectories(files)::isAllowed);
    }

    /** For a broker that the cluster knows, none of whose directories is in use: refuses each that is not allowed to be new. */
    void requirePermissionToBeEmpty() throws StartFailure {
        for (Path path : paths) {
            new NewDirectories(files)
                    .requirePermission(
                            path, "a broker with broker.id " + config.brokerId() + " has joined this cluster before");
        }
    }

    private String directoryId(Path path, String clusterId, int format) throws StartFailure {
        Optional<MetaProperties> meta = meta(path);
        if (meta.isPresent()) {
            return meta.get().directoryId();
        }
        MetaProperties fresh =
                new MetaProperties(clusterId, config.brokerId(), MetaProperties.newDirectoryId(randomness));
        new MetaPropertiesFile(files, path).write(fresh, format);
        return fresh.directoryId();
    }

    /** In the order of the directories. */
    List<String> directoryIds() {
        return List.copyOf(directoryIds);
    }

    List<BrokerEpochFile> epochFiles() {
        return paths.stream().map(path -> new BrokerEpochFile(files, path)).toList();
    }

    /** The broker epoch whose logs these are for certain, once they are loaded. */
    long continuedEpoch() {
        return continuedEpoch;
    }

    private long provenEpoch() {
        List<ContinuityProof.Evidence> evidence = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            evidence.add(new ContinuityProof.Evidence(
                    directoryIds.get(i),
                    new BrokerEpochFile(files, paths.get(i)).read(),
                    files.exists(paths.get(i).resolve(CleanShutdownMarker.FILE_NAME))));
        }
        return ContinuityProof.continuedEpoch(evidence, bootId.current()).orElse(BrokerRegistration.PROVES_NOTHING);
    }

    /** Whether the loaded logs are at least what was recorded as committed; only then may they continue anything. */
    private boolean reachesCommitted(LogDirectories logs) {
        for (Path path : paths) {
            SortedMap<TopicPartition, Long> committed = new OffsetCheckpointFile(
                            files, path, OffsetCheckpointFile.Kind.HIGH_WATERMARK)
                    .read()
                    .value()
                    .orElseGet(TreeMap::new);
            boolean reached = ContinuityProof.reachesCommitted(
                    committed,
                    partition -> logs.find(partition)
                            .filter(log -> log.logDirectory().equals(path))
                            .map(log -> OptionalLong.of(log.end().offset()))
                            .orElse(OptionalLong.empty()));
            if (!reached) {
                return false;
            }
        }
        return true;
    }

    /** Stamps every directory with the epoch of a registration, durably. */
    void stamp(long brokerEpoch) {
        for (int i = 0; i < paths.size(); i++) {
            new BrokerEpochFile(files, paths.get(i))
                    .write(new BrokerEpochStamp(
                            brokerEpoch,
                            directoryIds.get(i),
                            bootId.current(),
                            config.log().flush().mode()));
        }
    }

    /**
     * Loads all logs, and finds out what they continue. Where nothing is proven the stamps go: they must not vouch for these logs
     * after a clean stop of this process, should it never register.
     */
    LogDirectories load(BrokerObserver observer) {
        // Loading removes the markers of a clean stop.
        long proven = provenEpoch();
        LogDirectories loaded = loadAll(observer);
        // A recovery that had to cut out a damage has removed the stamp.
        boolean isStamped =
                epochFiles().stream().allMatch(file -> file.read().value().isPresent());
        boolean isDamaged =
                StartCheck.findsDamage(loaded.logs(), config.maintenance().scrubStartBytes());
        continuedEpoch =
                isStamped && !isDamaged && reachesCommitted(loaded) ? proven : BrokerRegistration.PROVES_NOTHING;
        if (continuedEpoch == BrokerRegistration.PROVES_NOTHING) {
            epochFiles().forEach(BrokerEpochFile::remove);
        }
        return loaded;
    }

    private LogDirectories loadAll(BrokerObserver observer) {
        return LogDirectories.load(
                new LogDirectories.World(
                        files,
                        environment.logScheduler(),
                        environment.randomness("logs"),
                        flushers,
                        environment.logCreators(),
                        bootId),
                environment
                        .budget()
                        .bound(LogDirectories.Settings.of(
                                        paths, config.log(), config.storage().offsetCheckpointInterval())
                                .withRules(environment.rules())),
                environment.logLoaders(),
                (partition, done, total) -> {
                    if (done % PROGRESS_EVERY == 0 || done == total) {
                        LOG.info("loaded {} of {} logs, last {}", done, total, partition);
                        observer.logsLoaded(done, total);
                    }
                });
    }

    /** How far this broker had seen the cluster get; to be closed before the logs. */
    ClusterMarkFiles marks() {
        return marks;
    }

    /** What forces the logs in the background; to be closed before them. */
    LogFlushers flushers() {
        return flushers;
    }

    private Optional<MetaProperties> meta(Path path) throws StartFailure {
        MetaPropertiesFile file = new MetaPropertiesFile(files, path);
        StoredValue<MetaProperties> stored = file.read();
        if (stored instanceof StoredValue.Damaged<MetaProperties> damaged) {
            if (file.isKafkas()) {
                throw new StartFailure(
                        ExitStatus.CONFIGURATION,
                        "log directory " + path + " belongs to Apache Kafka, whose data Tidemark cannot open;"
                                + " nothing in it was changed. Set log.dirs to an empty directory, and copy the records"
                                + " from the running Kafka cluster with a consumer and a producer");
            }
            throw new StartFailure(
                    ExitStatus.CONFIGURATION,
                    path.resolve(MetaPropertiesFile.FILE_NAME) + " is damaged: " + damaged.reason()
                            + "; restore it from a copy of the directory");
        }
        return stored instanceof StoredValue.Present<MetaProperties> present
                ? Optional.of(present.content())
                : Optional.empty();
    }

    private void refuseForeign(Path path, MetaProperties meta, String clusterId) throws StartFailure {
        Optional<MetaProperties.Mismatch> mismatch = meta.mismatch(clusterId, config.brokerId());
        if (mismatch.isPresent()) {
            throw new StartFailure(
                    ExitStatus.CONFIGURATION,
                    "log directory " + path + " is refused: " + mismatch.get().message());
        }
    }
}
