package io.tidemark.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** The operator's tool: a client, and a reader of files and nodes that it never writes. */
final class ArchitectureTest extends ArchitectureContract {
    private static final DescribedPredicate<JavaClass> STUB_BROKER = named("StubBroker");

    @Override
    protected String[] visiblePackages() {
        return new String[] {
            "io.tidemark.cli..",
            "io.tidemark.client..",
            "io.tidemark.core.log.offline..",
            "io.tidemark.core.checkpoint..",
            "io.tidemark.core.config..",
            "io.tidemark.mirror",
            "io.tidemark.mirror.cutover..",
            "io.tidemark.mirror.verify..",
            "io.tidemark.mirror.source..",
            "io.tidemark.mirror.net..",
            "io.tidemark.coordination.zookeeper.inspect.."
        };
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return STUB_BROKER;
    }

    @Test
    void shouldHaveNoPackageCycles() {
        check(slices().matching("io.tidemark.(**)").should().beFreeOfCycles());
    }

    @Test
    void shouldSpeakThroughTheClient() {
        checkAbsent(
                "the command line has no logic that the client's Admin lacks",
                "org.apache.zookeeper..",
                "org.apache.curator..");
        check(noClasses().that(not(STUB_BROKER)).should().dependOnClassesThat().resideInAPackage("io.grpc.."));
    }
}
