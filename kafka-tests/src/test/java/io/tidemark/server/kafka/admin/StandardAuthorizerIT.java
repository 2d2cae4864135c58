package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafkatests.Clients;
import io.tidemark.mapping.AclMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

/** Random ACLs, stored as CreateAcls stores them, decide as in Kafka's own StandardAuthorizer. {@code -Dseed} repeats a run. */
final class StandardAuthorizerIT {
    private static final int SETS = 10_000;
    private static final int REQUESTS = 12;
    private static final String PACKAGE = "org.apache.kafka.metadata.authorizer.";
    private static final String CLUSTER = "kafka-cluster";

    private static final List<String> USERS = List.of("ann", "CN=Bob,O=Shop", "auth0|7");
    private static final List<String> ODD_PRINCIPALS =
            List.of("Group:ann", "Group:*", "user:ann", "User:a*", "User:Ann", "User:User:ann");
    private static final List<String> ADDRESSES = List.of("10.0.0.1", "10.0.1.255", "192.0.2.1", "::1", "2001:db8::1");
    private static final List<String> HOSTS = List.of(
            "10.0.0.1",
            "0:0:0:0:0:0:0:1",
            "::1",
            "localhost",
            "10.0.0.0/8",
            "10.0.1.7/23",
            "10.0.0.1/32",
            "0.0.0.0/0",
            "2001:db8::/32",
            "::/0",
            "::1/128");
    /** None begins with *: Kafka's search for the wildcard misses it for such a name, and ours does not. */
    private static final List<String> NAMES = List.of("a", "ab", "abc", "b", "a*", "a*b", "hard", "ä b");

    private static final List<ResourceType> TYPES = List.of(
            ResourceType.TOPIC,
            ResourceType.GROUP,
            ResourceType.CLUSTER,
            ResourceType.TRANSACTIONAL_ID,
            ResourceType.DELEGATION_TOKEN,
            ResourceType.USER);
    private static final List<AclOperation> OPERATIONS = Stream.of(AclOperation.values())
            .filter(each -> each.code() > AclOperation.ALL.code())
            .toList();

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Map<String, Integer> outcomes = new TreeMap<>();

    // A set dwells on a few types and operations, so that its entries and requests meet.
    private List<ResourceType> types = TYPES;
    private List<AclOperation> operations = OPERATIONS;

    @Test
    void shouldDecideAsKafkaOrRefuseTheSet() throws Exception {
        System.out.println("StandardAuthorizerIT: seed " + seed);
        // Each of the authorizers would log its settings.
        System.setProperty("org.slf4j.simpleLogger.log." + PACKAGE + "StandardAuthorizerData", "warn");
        int refused = 0;
        try (URLClassLoader loader = kafka()) {
            for (int set = 0; set < SETS; set++) {
                types = List.of(ResourceType.TOPIC, ResourceType.CLUSTER, pick(TYPES));
                operations =
                        List.of(pick(OPERATIONS), pick(OPERATIONS), pick(OPERATIONS.subList(0, 6)), AclOperation.WRITE);
                List<AclBinding> bindings = Stream.generate(this::binding)
                        .limit(random.nextInt(24))
                        .distinct()
                        .toList();
                try {
                    compare(bindings, store(bindings), loader);
                } catch (Refusal e) {
                    assertThat(e).as("seed %d: %s", seed, bindings).hasMessageContaining("brokers");
                    refused++;
                }
            }
        }

        System.out.println("StandardAuthorizerIT: refused " + refused + " of " + SETS + " sets; " + outcomes);
        assertThat(refused).isLessThan(SETS / 50);
        assertThat(outcomes)
                .hasSize(6)
                .allSatisfy((outcome, count) -> assertThat(count).isGreaterThan(SETS / 10));
    }

    private static List<Acl> store(List<AclBinding> bindings) {
        List<Creation> creations = bindings.stream()
                .map(each -> new Creation(
                        each.pattern().resourceType().code(),
                        each.pattern().name(),
                        each.pattern().patternType().code(),
                        each.entry().principal(),
                        each.entry().host(),
                        each.entry().operation().code(),
                        each.entry().permissionType().code()))
                .toList();
        List<Acl> stored =
                new AclChange(creations.stream().map(AclBindings::toAcl).toList(), List.of()).applyTo(List.of());
        assertThat(stored.stream().map(AclBindings::toBinding).toList()).isEqualTo(creations);
        return stored;
    }

    private void compare(List<AclBinding> bindings, List<Acl> stored, ClassLoader loader) throws Exception {
        boolean allowsEveryone = random.nextInt(3) == 0;
        List<Principal> superUsers = random.nextInt(10) == 0 ? List.of(new Principal(pick(USERS))) : List.of();
        AclPolicy ours = AclMapper.policy(AclMapper.toWire(new AclPolicy(true, superUsers, stored, allowsEveryone)));
        try (Metrics metrics = new Metrics();
                Authorizer theirs = authorizer(loader, bindings)) {
            theirs.configure(Map.of(
                    "super.users",
                    superUsers.isEmpty() ? "" : "User:" + superUsers.get(0),
                    "allow.everyone.if.no.acl.found",
                    allowsEveryone));
            ((Monitorable) theirs).withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
            for (int i = 0; i < REQUESTS; i++) {
                compareRequest(ours, theirs);
            }
        }
    }

    /** Where Kafka's broker asks its authorizer two questions for one right, so does this. */
    private void compareRequest(AclPolicy ours, Authorizer theirs) throws Exception {
        Principal user = new Principal(pick(USERS));
        InetAddress address = InetAddress.getByName(pick(ADDRESSES));
        String host = address.getHostAddress();
        ResourceType type = pick(types);
        AclOperation operation = pick(random.nextBoolean() ? operations : OPERATIONS);
        String name = type == ResourceType.CLUSTER ? CLUSTER : pick(NAMES);
        Access access = new Access(
                Access.Operation.valueOf(operation.name()),
                Access.ResourceType.valueOf(type.name()),
                type == ResourceType.CLUSTER ? "" : name);
        RequestContext context = new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 1, "", 0),
                "",
                address,
                new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user.name()),
                new ListenerName("SSL"),
                SecurityProtocol.SSL,
                ClientInformation.EMPTY,
                false);
        boolean createsTopic = type == ResourceType.TOPIC && operation == AclOperation.CREATE;

        Map<String, Boolean> expected = Map.of(
                "access",
                allows(theirs, context, operation, type, name)
                        || (createsTopic && allows(theirs, context, operation, ResourceType.CLUSTER, CLUSTER)),
                "producer id",
                allows(theirs, context, AclOperation.IDEMPOTENT_WRITE, ResourceType.CLUSTER, CLUSTER)
                        || theirs.authorizeByResourceType(context, AclOperation.WRITE, ResourceType.TOPIC)
                                == AuthorizationResult.ALLOWED,
                "change of ACLs",
                allows(theirs, context, AclOperation.ALTER, ResourceType.CLUSTER, CLUSTER));
        boolean exempt = ours.isExempt(user);
        Map<String, Boolean> actual = Map.of(
                "access", exempt || ours.objection(user, host, access).isEmpty(),
                "producer id", exempt || ours.allowsProducerId(user, host),
                "change of ACLs",
                        exempt || ours.objectionToChangingRights(user, host).isEmpty());

        assertThat(actual)
                .as(() -> "seed " + seed + ": " + user + " at " + host + ", " + access + "; everyone: "
                        + ours.allowsEveryoneIfNoAclFound() + "; " + ours.acls())
                .isEqualTo(expected);
        expected.forEach((what, allowed) -> outcomes.merge(what + (allowed ? " allowed" : " denied"), 1, Integer::sum));
    }

    private static boolean allows(
            Authorizer theirs, RequestContext context, AclOperation operation, ResourceType type, String name) {
        Action action = new Action(operation, new ResourcePattern(type, name, PatternType.LITERAL), 1, false, false);
        return theirs.authorize(context, List.of(action)).get(0) == AuthorizationResult.ALLOWED;
    }

    private AclBinding binding() {
        ResourceType type = pick(types);
        ResourcePattern pattern = type == ResourceType.CLUSTER
                ? new ResourcePattern(type, CLUSTER, PatternType.LITERAL)
                : new ResourcePattern(
                        type,
                        random.nextInt(6) == 0 ? "*" : pick(NAMES),
                        random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED);
        String principal = switch (random.nextInt(8)) {
            case 0 -> random.nextInt(100) == 0 ? "User:broker-1" : pick(ODD_PRINCIPALS);
            case 1, 2, 3 -> "User:*";
            default -> "User:" + pick(USERS);
        };
        return new AclBinding(
                pattern,
                new AccessControlEntry(
                        principal,
                        random.nextBoolean() ? "*" : pick(HOSTS),
                        random.nextInt(5) == 0 ? AclOperation.ALL : pick(operations),
                        random.nextInt(4) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW));
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Kafka's server is not on the class path; its clients, which have the interfaces, are. */
    private static URLClassLoader kafka() throws Exception {
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> files = Files.list(Clients.jars(Clients.NEWEST))) {
            for (Path jar : files.toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), Authorizer.class.getClassLoader());
    }

    private static Authorizer authorizer(ClassLoader loader, List<AclBinding> bindings) throws Exception {
        Class<?> type = loader.loadClass(PACKAGE + "StandardAuthorizer");
        Class<?> entry = loader.loadClass(PACKAGE + "StandardAcl");
        Authorizer authorizer = (Authorizer) type.getConstructor().newInstance();
        for (int i = 0; i < bindings.size(); i++) {
            type.getMethod("addAcl", Uuid.class, entry)
                    .invoke(
                            authorizer,
                            new Uuid(1, i),
                            entry.getMethod("fromAclBinding", AclBinding.class).invoke(null, bindings.get(i)));
        }
        type.getMethod("completeInitialLoad").invoke(authorizer);
        return authorizer;
    }
}
