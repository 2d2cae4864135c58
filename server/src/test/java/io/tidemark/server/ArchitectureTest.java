package io.tidemark.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import io.tidemark.client.net.Metadata;
import org.junit.jupiter.api.Test;

/** The broker process: it sees the whole broker, and speaks gRPC at two edges. */
final class ArchitectureTest extends ArchitectureContract {
    private static final String TIER = "io.tidemark.server.tier..";
    private static final String SHARE = "io.tidemark.server.share..";
    private static final String MIRROR = "io.tidemark.server.mirror..";
    private static final String AUTOPILOT = "io.tidemark.server.autopilot..";

    @Override
    protected String[] visiblePackages() {
        return new String[] {
            "io.tidemark.mapping..",
            "io.tidemark.core..",
            "io.tidemark.replication..",
            "io.tidemark.tiering..",
            "io.tidemark.mirror..",
            "io.tidemark.coordination..",
            "io.tidemark.groups..",
            "io.tidemark.txn..",
            "io.tidemark.server..",
            "io.tidemark.kafka.wire..",
            "io.tidemark.client.."
        };
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return resideInAnyPackage(
                        "io.tidemark.server.api..",
                        "io.tidemark.server.grpc..",
                        "io.tidemark.server.peer..",
                        "io.tidemark.server.kafka..")
                .or(named(
                        "TierApi",
                        "MirrorApi",
                        "MirrorGroupApi",
                        "MirrorCheckApi",
                        "CutoverApi",
                        "SourceCalls",
                        "AutopilotApi"));
    }

    @Override
    protected DescribedPredicate<JavaClass> interrupters() {
        return named("HttpEndpoint", "GrpcPeerProbe");
    }

    @Test
    void shouldSeeTheLogNotItsSegments() {
        checkAbsent("Log is the public face of a partition's files", "io.tidemark.core.log.segment..");
    }

    @Test
    void shouldUseTheClientForThePlainApiOnly() {
        check(noClasses()
                .that(not(resideInAnyPackage("io.tidemark.server.plain..", AUTOPILOT)))
                .should()
                .dependOnClassesThat(resideInAPackage("io.tidemark.client..")
                        .and(not(resideInAnyPackage("io.tidemark.client.tls..", "io.tidemark.client.net.internal"))))
                .because("only the plain API is a client of the cluster (docs/decisions/0004)"));
    }

    @Test
    void shouldLetTheAutopilotUseOnlyTheClientsPlanner() {
        check(noClasses()
                .that(resideInAPackage(AUTOPILOT))
                .should()
                .dependOnClassesThat(resideInAPackage("io.tidemark.client..")
                        .and(not(resideInAPackage("io.tidemark.client.reassign..")))
                        .and(not(JavaClass.Predicates.belongToAnyOf(
                                Metadata.class,
                                Metadata.Broker.class,
                                Metadata.Topic.class,
                                Metadata.Partition.class))))
                .because("it plans as the command line does, but reaches brokers as a peer (docs/decisions/0025)"));
    }

    @Test
    void shouldDecideWithoutDoing() {
        checkDeciders(resideInAPackage(AUTOPILOT)
                .and(not(named(
                        "AutopilotFeature",
                        "Autopilot",
                        "AutopilotApi",
                        "AutopilotMeters",
                        "ReplicaSurvey",
                        "Journal"))));
        checkDeciders(named("InSyncCensus", "ElectionReason", "Troubles", "ClockVote"));
    }

    @Test
    void shouldHaveNoPackageCycle() {
        checkNoPackageCycles("io.tidemark.server");
    }

    @Test
    void shouldAssembleABrokerWithoutATransportOrAThread() {
        check(noClasses()
                .that()
                .resideInAnyPackage(
                        "io.tidemark.server.broker..", "io.tidemark.server.txn..", TIER, SHARE, MIRROR, AUTOPILOT)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.grpc..",
                        "io.netty..",
                        "..server.grpc..",
                        "..server.peer..",
                        "..server.kafka..",
                        "..server.boot..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java.lang.Thread|java.util.concurrent.(Executors|.*PoolExecutor|CountDownLatch|.*BlockingQueue)")
                .because("the simulator runs the same assembly, on one thread and its own network"));
    }

    @Test
    void shouldAssembleABrokerWithoutKnowingItsFeatures() {
        check(noClasses()
                .that(not(resideInAnyPackage(
                        TIER, SHARE, MIRROR, AUTOPILOT, "io.tidemark.server.boot..", "io.tidemark.server.grpc..")))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(TIER, SHARE, MIRROR, AUTOPILOT)
                .because(
                        "the process lists the features and serves their calls; the assembly sees only BrokerFeature"));
    }

    @Test
    void shouldRefuseARuleAboutAClassThatDoesNotExist() {
        assertThatThrownBy(() -> named("BrokerAssembly", "NoSuchClass"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("NoSuchClass");
    }
}
