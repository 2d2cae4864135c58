package io.tidemark.tiering;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** Above the log and replication. Threads, files and the AWS SDK stay in the stores, so that the simulator runs the rest. */
final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected String[] visiblePackages() {
        return new String[] {"io.tidemark.core..", "io.tidemark.replication..", "io.tidemark.tiering.."};
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return resideInAPackage("io.tidemark.tiering.format..");
    }

    @Test
    void shouldKnowNeitherZooKeeperNorGrpc() {
        checkAbsent("tiering sees a log and a bucket", "org.apache.zookeeper..", "org.apache.curator..", "io.grpc..");
    }

    @Test
    void shouldLoadTheSdkOnlyForS3() {
        check(noClasses()
                .that(not(named("S3Store", "S3Clients", "S3Http", "S3Keys", "S3Failures", "StsIssuer", "RoleIssuer")))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("software.amazon..", "org.apache.hc..")
                .because("a broker without an S3 store loads no class of the SDK"));
    }

    @Test
    void shouldSetNoTimeoutOfTheSdk() {
        check(noClasses()
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a call timeout", access -> access.getTarget().getName().matches("apiCall(Attempt)?Timeout")))
                .because("the SDK enforces it by an interrupt, which closes the log that a put reads"));
    }

    @Test
    void shouldKeepThreadsAndFilesInTheStores() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.tidemark.tiering.store..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java.lang.Thread|java.nio.file.Files|java.net.Socket"
                        + "|java.util.concurrent.(Executors|.*PoolExecutor|CountDownLatch|.*BlockingQueue)")
                .because("the simulator runs the rest, on one thread"));
    }
}
