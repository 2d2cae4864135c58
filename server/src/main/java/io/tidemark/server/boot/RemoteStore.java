package io.tidemark.server.boot;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.RemoteConfig;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.DirectoryStore;
import io.tidemark.tiering.store.S3Authorities;
import io.tidemark.tiering.store.S3Credentials;
import io.tidemark.tiering.store.S3Store;
import io.tidemark.tiering.store.StoreThreads;
import java.io.IOException;
import java.util.Optional;

/** The store of tiered topics that a broker's configuration names, with the threads and the memory that its machine gives it. */
record RemoteStore(BrokerConfig config, Machine machine) {
    private static final int CACHE_SHARE = 8;

    /** The parts that one partition may put at a time. */
    private static final int PARTS_OF_A_COMMIT = 4;

    /** Fails as a start would, without a request to the store. */
    static void readFiles(BrokerConfig config) throws StartFailure {
        if (!(config.remote().store().orElse(null) instanceof RemoteConfig.S3 s3)) {
            return;
        }
        try {
            if (s3.credentialsFile().isPresent()) {
                var _ = S3Credentials.read(s3.credentialsFile().get());
            }
        } catch (IOException e) {
            throw unusable("remote.s3.credentials", e);
        }
        try {
            if (s3.options().caFile().isPresent()) {
                var _ = S3Authorities.read(s3.options().caFile().get());
            }
        } catch (IOException e) {
            throw unusable("remote.s3.ca.file", e);
        }
    }

    /** A store that is down or missing does not fail the start. */
    Optional<StoreThreads> open(Scheduler deadlines, Clock clock, Randomness randomness) throws StartFailure {
        RemoteConfig.Store store = config.remote().store().orElse(null);
        if (store instanceof RemoteConfig.Directory directory) {
            return Optional.of(DirectoryStore.open(directory.root(), threads(), deadlines, clock, randomness));
        }
        readFiles(config);
        try {
            return store instanceof RemoteConfig.S3 s3
                    ? Optional.of(S3Store.open(s3, threads(), deadlines, clock))
                    : Optional.empty();
        } catch (IOException e) {
            throw unusable("remote.store.url", e);
        }
    }

    private static StartFailure unusable(String key, IOException cause) {
        return new StartFailure(ExitStatus.CONFIGURATION, key + ": " + cause.getMessage());
    }

    /** These threads wait for the network, so even a small machine has many. */
    StoreThreads.Counts threads() {
        int configured = config.remote().readerThreads();
        TierSettings.Limits limits = limits();
        return new StoreThreads.Counts(
                configured > 0 ? configured : within(4 * machine.processors(), 32, 128),
                PARTS_OF_A_COMMIT * limits.uploads(),
                2 * limits.openings());
    }

    TierSettings settings() {
        TierSettings usual = TierSettings.DEFAULTS;
        return new TierSettings(
                usual.sizes(),
                limits(),
                usual.tick(),
                config.maintenance().retentionCheckInterval(),
                config.remote().sweepInterval(),
                usual.claimLifetime());
    }

    private TierSettings.Limits limits() {
        RemoteConfig remote = config.remote();
        return new TierSettings.Limits(
                within(machine.processors() / 2, 4, 16),
                within(machine.processors(), 16, 32),
                machine.directBytes() / CACHE_SHARE,
                remote.copyBytesPerSecond(),
                remote.fetchBytesPerSecond());
    }

    /** What the cache leaves of the direct memory. The clients' limits follow from this, or all together could exceed it. */
    long besideCache(long directBytes) {
        return config.remote().store().isPresent() ? directBytes - directBytes / CACHE_SHARE : directBytes;
    }

    /** A socket or a file for each thread, and the null device for each reader. */
    int descriptors() {
        StoreThreads.Counts threads = threads();
        return config.remote().store().isPresent() ? 2 * threads.reads() + threads.uploads() + threads.manifests() : 0;
    }

    private static int within(int value, int min, int max) {
        return Math.max(min, Math.min(value, max));
    }
}
