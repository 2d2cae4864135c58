package io.tidemark.server.boot;

import io.tidemark.coordination.broker.UserStore;
import io.tidemark.coordination.zookeeper.StoredUsers;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.core.config.SaslConfig;
import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.core.metrics.UnreadableItems;
import io.tidemark.model.AclPolicy;
import io.tidemark.runtime.Randomness;
import io.tidemark.server.api.UserApi;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.kafka.sasl.SaslMechanisms;
import io.tidemark.server.oauth.TokenVerifiers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster's SASL users, kept current until the ZooKeeper session closes. */
final class SaslUsers {
    private static final Logger LOG = LoggerFactory.getLogger(SaslUsers.class);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final CountDownLatch read = new CountDownLatch(1);
    private final UserStore store;
    /** One for all listeners, which so share the threads that hash passwords. */
    private final SaslMechanisms all;

    private volatile StoredUsers users = StoredUsers.NONE;

    private SaslUsers(BrokerRuntime runtime, BrokerContext.ZooKeeper zooKeeper) {
        Randomness randomness = runtime.randomness("sasl");
        all = SaslMechanisms.start(() -> users, randomness, Runtime.getRuntime().availableProcessors());
        store = new UserStore(zooKeeper.session(), runtime.loops().open("user-store"), randomness, current -> {
            users = current;
            read.countDown();
        });
    }

    /** With SASL, waits until the users are read: clients do not retry a failed authentication. */
    static SaslUsers watch(BrokerConfig config, BrokerRuntime runtime, BrokerContext.ZooKeeper zooKeeper)
            throws StartFailure, InterruptedException {
        SaslUsers watched = new SaslUsers(runtime, zooKeeper);
        UnreadableItems.register(runtime.registry(), "user", watched.store::unreadable);
        watched.store.start();
        if (config.kafka().usesSasl()) {
            if (config.zooKeeper().digestFile().isEmpty()) {
                LOG.warn(
                        "zookeeper.digest.file is not set: anyone who reaches ZooKeeper can read password hashes and add SASL users");
            }
            if (!watched.read.await(READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new StartFailure(
                        ExitStatus.FAILED,
                        "cannot read the SASL users in ZooKeeper within " + READ_TIMEOUT.toSeconds() + " s");
            }
        }
        return watched;
    }

    int count() {
        return users.size();
    }

    UserApi api(Supplier<AclPolicy> policy) {
        return new UserApi(store::alter, () -> users.list(), policy);
    }

    List<SaslMechanism> mechanisms(KafkaListenerConfig listener, TokenVerifiers verifiers, Keytabs keytabs)
            throws IOException {
        List<SaslMechanism> offered = new ArrayList<>();
        for (String name : listener.saslMechanisms()) {
            SaslConfig sasl = Objects.requireNonNull(listener.sasl().get(name));
            SaslMechanism mechanism = switch (name) {
                case SaslConfig.OAUTHBEARER ->
                    SaslMechanisms.ofTokens(verifiers.open(sasl.oauth().orElseThrow()));
                case KerberosConfig.GSSAPI -> keytabs.mechanism(listener);
                default -> all.named(name);
            };
            offered.add(SaslMechanisms.limited(mechanism, sasl.maxSession()));
        }
        return offered;
    }
}
