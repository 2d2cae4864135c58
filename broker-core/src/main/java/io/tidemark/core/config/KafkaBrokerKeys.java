package io.tidemark.core.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What becomes of each key of a Kafka 3.9 broker that is not also Tidemark's. Keys without effect are listed in full, so that a typing
 * error in one stays an error; only other vendors' keys and refused ones are matched by a prefix, which ends in {@code *}.
 */
final class KafkaBrokerKeys {
    sealed interface Rule
            permits Authorizer,
                    Equivalent,
                    OfListeners,
                    Ignored,
                    Refused,
                    ListenerKeyTranslation.Overrides,
                    ListenerKeyTranslation.Implies,
                    ListenerKeyTranslation.Invalid {}

    /** Sets these keys, unless the file or an earlier row does. A time is converted to milliseconds. */
    record Equivalent(List<String> keys) implements Rule {}

    /** Read by {@link KafkaListeners} or {@link ListenerKeyTranslation}. */
    record OfListeners() implements Rule {}

    /** One of Kafka's own authorizers stands for {@code acl.enable=true}. */
    record Authorizer() implements Rule {}

    record Ignored(String reason) implements Rule {}

    /** @param harmless a regular expression for the values that ask for nothing that is missing here */
    record Refused(String harmless, String advice) implements Rule {
        boolean allows(String text) {
            return text.isBlank() || text.trim().matches("(?i)" + harmless);
        }
    }

    private static final String PEM =
            "use PEM files in tls.cert.file, tls.key.file and tls.ca.file, which have no passwords";
    private static final String TLS =
            "TLS 1.3 and 1.2 are offered with the default cipher suites; remove the key if that is enough";
    private static final String ZOOKEEPER_TLS = "use PEM files in zookeeper.tls.cert.file and tls.ca.file";
    private static final String USERS = "use SCRAM or PLAIN, and create users with \"tidemark user\"";
    private static final String TOKENS = "set sasl.oauthbearer.jwks.endpoint.url";

    /** Kafka's own classes for tokens, whose work is built in. */
    private static final String KAFKAS_OAUTH = "org\\.apache\\.kafka\\.common\\.security\\.oauthbearer\\."
            + "((secured\\.)?OAuthBearerValidatorCallbackHandler|(Default|Broker)JwtValidator|OAuthBearerLoginModule\\s[^;]*;)";

    private static final String KRAFT = "there is no KRaft mode; use zookeeper.connect";
    private static final String ACLS = "use acl.enable=true and \"tidemark acl\"";
    private static final String OWN_TIERS =
            "tiered storage is built in and sizes itself; remote.store.url names its store";
    private static final Map<String, Rule> RULES = new LinkedHashMap<>();
    private static final List<String> PREFIXES = new ArrayList<>();

    static {
        equivalent("node.id", "broker.id");
        equivalent("log.dir", "log.dirs");
        equivalent("log.retention.minutes log.retention.hours", "log.retention.ms");
        equivalent("log.roll.hours", "log.roll.ms");
        equivalent("log.roll.jitter.hours", "log.roll.jitter.ms");
        equivalent("log.flush.scheduler.interval.ms", "log.flush.interval.ms");
        equivalent("leader.imbalance.check.interval.seconds", "leader.imbalance.check.interval.ms");
        equivalent("connections.max.idle.ms", "kafka.connections.max.idle.ms");
        equivalent(
                "log.message.timestamp.difference.max.ms",
                "log.message.timestamp.before.max.ms",
                "log.message.timestamp.after.max.ms");
        add(new Authorizer(), "authorizer.class.name");
        add(new OfListeners(), """
                inter.broker.listener.name security.inter.broker.protocol control.plane.listener.name controller.listener.names
                listener.name.*""");
    }

    static {
        refused("", ACLS, """
                create.topic.policy.class.name alter.config.policy.class.name
                confluent.authorizer.* confluent.metadata.server.* ldap.*""");
        refused("true", "to prevent deletion, " + ACLS, "delete.topic.enable");
        refused("true", "use log.cleaner.threads=0", "log.cleaner.enable");
        refused("0*[1-9].*", "use a firewall to admit only some addresses", "max.connections.per.ip");
        refused("", "plug-ins cannot decide quotas; set them with \"tidemark quota\"", "client.quota.callback.class");
        refused("false", OWN_TIERS, "confluent.tier.enable");
        refused("", KRAFT, """
                process.roles controller.quorum.voters controller.quorum.bootstrap.servers""");
        refused("false", KRAFT, "zookeeper.metadata.migration.enable");
        refused("", PEM, """
                ssl.keystore.location ssl.keystore.password ssl.keystore.key ssl.keystore.certificate.chain ssl.key.password
                ssl.truststore.location ssl.truststore.password ssl.truststore.certificates ssl.engine.factory.class""");
        refused("", TLS, """
                ssl.cipher.suites ssl.provider ssl.secure.random.implementation security.providers zookeeper.ssl.cipher.suites
                zookeeper.ssl.enabled.protocols""");
        refused(".*TLSv1\\.2.*", TLS, "ssl.enabled.protocols");
        refused(
                "DEFAULT|.*\\.DefaultKafkaPrincipalBuilder",
                "a principal is a SASL user's name, or comes from a certificate by ssl.principal.mapping.rules",
                "principal.builder.class");
        refused("", USERS, "delegation.token.secret.key delegation.token.master.key");
        refused(
                KAFKAS_OAUTH,
                USERS + "; for tokens, " + TOKENS + "; for Kerberos, set sasl.kerberos.keytab.file",
                "sasl.jaas.config sasl.server.callback.handler.class");
        refused(KAFKAS_OAUTH, TOKENS, "sasl.oauthbearer.jwt.validator.class");
        refused("false", "use zookeeper.digest.file", "zookeeper.set.acl");
        refused("false", ZOOKEEPER_TLS, "zookeeper.ssl.client.enable");
        refused("false", "revocation is not checked", "zookeeper.ssl.crl.enable zookeeper.ssl.ocsp.enable");
        refused("", ZOOKEEPER_TLS, """
                zookeeper.ssl.keystore.location zookeeper.ssl.keystore.password zookeeper.ssl.truststore.location
                zookeeper.ssl.truststore.password""");
    }

    static {
        ignored("the broker sizes its own threads, queues and buffers", """
                background.threads num.replica.alter.log.dirs.threads queued.max.requests
                socket.send.buffer.bytes socket.receive.buffer.bytes socket.listen.backlog.size replica.socket.receive.buffer.bytes
                group.coordinator.threads offsets.load.buffer.size log.cleaner.io.buffer.load.factor zookeeper.max.in.flight.requests
                fetch.purgatory.purge.interval.requests producer.purgatory.purge.interval.requests
                delete.records.purgatory.purge.interval.requests transaction.state.log.load.buffer.size""");
        ignored("the limits in docs/limits.md apply", """
                socket.request.max.bytes max.connections max.connections.per.ip.overrides
                max.incremental.fetch.session.cache.slots max.request.partition.size.limit sasl.server.max.receive.size""");
        ignored("this time is not configurable", """
                zookeeper.connection.timeout.ms controller.socket.timeout.ms replica.socket.timeout.ms request.timeout.ms
                socket.connection.setup.timeout.ms socket.connection.setup.timeout.max.ms connection.failed.authentication.delay.ms
                log.dir.failure.timeout.ms log.flush.start.offset.checkpoint.interval.ms log.initial.task.delay.ms
                producer.id.expiration.check.interval.ms unclean.leader.election.interval.ms group.coordinator.append.linger.ms
                transaction.abort.timed.out.transaction.cleanup.interval.ms transaction.remove.expired.transaction.cleanup.interval.ms""");
        ignored("Kafka 3.9 ignores it too; use listeners and advertised.listeners", """
                port host.name advertised.port advertised.host.name""");
        ignored("broker.id is always required", "broker.id.generation.enable reserved.broker.max.id");
        ignored("there is no threshold for preferred leader elections", "leader.imbalance.per.broker.percentage");
        ignored("segment files grow as they are written", "log.preallocate");
        ignored("commits always wait for all in-sync replicas", "offsets.commit.required.acks");
        ignored("batches are stored as they were produced", """
                compression.type compression.gzip.level compression.lz4.level compression.zstd.level offsets.topic.compression.codec
                log.message.format.version log.message.downconversion.enable""");
        ignored("Kafka's versions and feature flags do not apply", """
                inter.broker.protocol.version unstable.api.versions.enable unstable.feature.versions.enable
                eligible.leader.replicas.enable group.coordinator.new.enable group.coordinator.rebalance.protocols""");
        ignored("see the group.* keys in docs/configuration.md", "group.consumer.assignors");
        ignored("metrics are served at http.listeners", """
                metric.reporters metrics.num.samples metrics.recording.level metrics.sample.window.ms auto.include.jmx.reporter
                kafka.metrics.reporters kafka.metrics.polling.interval.secs telemetry.max.bytes""");
        ignored("brokers identify each other by certificate", """
                sasl.mechanism.inter.broker.protocol sasl.client.callback.handler.class sasl.login.class
                sasl.login.callback.handler.class sasl.login.connect.timeout.ms sasl.login.read.timeout.ms
                sasl.login.refresh.buffer.seconds sasl.login.refresh.min.period.seconds sasl.login.refresh.window.factor
                sasl.login.refresh.window.jitter sasl.login.retry.backoff.ms sasl.login.retry.backoff.max.ms""");
        ignored("TLS uses PEM files and always verifies host names", """
                ssl.protocol ssl.keystore.type ssl.truststore.type ssl.keymanager.algorithm ssl.trustmanager.algorithm
                ssl.endpoint.identification.algorithm ssl.allow.dn.changes ssl.allow.san.changes zookeeper.clientCnxnSocket
                zookeeper.ssl.protocol zookeeper.ssl.keystore.type zookeeper.ssl.truststore.type
                zookeeper.ssl.endpoint.identification.algorithm""");
        ignored("no setting holds a password", """
                password.encoder.secret password.encoder.old.secret password.encoder.cipher.algorithm password.encoder.iterations
                password.encoder.key.length password.encoder.keyfactory.algorithm""");
    }

    static {
        ignored("every partition of a transaction is verified", "transaction.partition.verification.enable");
        ignored("use \"tidemark quota set --default-client-id\"", "quota.producer.default quota.consumer.default");
        ignored("use \"tidemark quota set --default-ip\", which limits each address", "max.connection.creation.rate");
        ignored("quotas and throttles are not measured in windows", """
                quota.window.num quota.window.size.seconds controller.quota.window.num controller.quota.window.size.seconds
                replication.quota.window.num replication.quota.window.size.seconds alter.log.dirs.replication.quota.window.num
                alter.log.dirs.replication.quota.window.size.seconds""");
        ignored("ACLs decide what a token's principal may do", "sasl.oauthbearer.scope.claim.name");
        ignored("brokers need no token", "sasl.oauthbearer.token.endpoint.url sasl.oauthbearer.jwt.retriever.class");
        ignored("a broker needs no ticket of its own", """
                sasl.kerberos.kinit.cmd sasl.kerberos.min.time.before.relogin sasl.kerberos.ticket.renew.jitter
                sasl.kerberos.ticket.renew.window.factor""");
        ignored("there are no delegation tokens", """
                delegation.token.expiry.check.interval.ms delegation.token.expiry.time.ms delegation.token.max.lifetime.ms""");
        ignored("there is no KRaft mode", """
                broker.heartbeat.interval.ms broker.session.timeout.ms initial.broker.registration.timeout.ms early.start.listeners
                server.max.startup.time.ms sasl.mechanism.controller.protocol zookeeper.metadata.migration.min.batch.size
                controller.quorum.append.linger.ms controller.quorum.election.backoff.max.ms controller.quorum.election.timeout.ms
                controller.quorum.fetch.timeout.ms controller.quorum.request.timeout.ms controller.quorum.retry.backoff.ms
                metadata.log.dir metadata.log.max.record.bytes.between.snapshots metadata.log.max.snapshot.interval.ms
                metadata.log.segment.bytes metadata.log.segment.min.bytes metadata.log.segment.ms metadata.max.idle.interval.ms
                metadata.max.retention.bytes metadata.max.retention.ms""");
        ignored(
                "queues are always enabled, and only memory limits their number",
                "group.share.enable group.share.max.groups");
        ignored(OWN_TIERS, """
                remote.fetch.max.wait.ms remote.log.index.file.cache.total.size.bytes
                remote.log.manager.copier.thread.pool.size remote.log.manager.expiration.thread.pool.size
                remote.log.manager.thread.pool.size remote.log.manager.copy.quota.window.num
                remote.log.manager.copy.quota.window.size.seconds
                remote.log.manager.fetch.quota.window.num remote.log.manager.fetch.quota.window.size.seconds
                remote.log.manager.task.interval.ms remote.log.manager.task.retry.backoff.ms remote.log.manager.task.retry.backoff.max.ms
                remote.log.manager.task.retry.jitter remote.log.metadata.custom.metadata.max.bytes remote.log.metadata.manager.class.name
                remote.log.metadata.manager.class.path remote.log.metadata.manager.impl.prefix remote.log.metadata.manager.listener.name
                remote.log.reader.max.pending.tasks remote.log.storage.manager.class.name
                remote.log.storage.manager.class.path remote.log.storage.manager.impl.prefix""");
        ignored("it belongs to Confluent's server", "confluent.*");
    }

    private KafkaBrokerKeys() {}

    /** The names and prefixes, in the order of the table. */
    static List<String> names() {
        return new ArrayList<>(RULES.keySet());
    }

    /** The row with that name, or else the first with a prefix of it. */
    static Optional<Rule> rule(String key) {
        return Optional.ofNullable(RULES.get(key))
                .or(() -> PREFIXES.stream().filter(key::startsWith).findFirst().map(prefix -> RULES.get(prefix + "*")));
    }

    private static void equivalent(String names, String... keys) {
        add(new Equivalent(List.of(keys)), names);
    }

    private static void refused(String harmless, String advice, String names) {
        add(new Refused(harmless, advice), names);
    }

    private static void ignored(String reason, String names) {
        add(new Ignored(reason), names);
    }

    private static void add(Rule rule, String names) {
        for (String name : names.split("\\s+", -1)) {
            RULES.put(name, rule);
            if (name.endsWith("*")) {
                PREFIXES.add(name.substring(0, name.length() - 1));
            }
        }
    }
}
