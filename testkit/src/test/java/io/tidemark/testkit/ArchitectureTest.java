package io.tidemark.testkit;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** The module starts the brokers that ship, and needs JUnit only for its extension. */
final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected String[] visiblePackages() {
        return new String[] {
            "io.tidemark.testkit..",
            "io.tidemark.client..",
            "io.tidemark.core.config",
            "io.tidemark.core.config.internal",
            "io.tidemark.coordination.cluster",
            "io.tidemark.coordination.zookeeper",
            "io.tidemark.server.boot",
            "io.tidemark.server.broker",
            "io.tidemark.server.metadata"
        };
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return nobody();
    }

    @Test
    void shouldNeedJUnitOnlyInTheExtension() {
        check(noClasses()
                .that(not(named("TidemarkExtension")))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.junit..")
                .because("the cluster serves other test frameworks too"));
    }
}
