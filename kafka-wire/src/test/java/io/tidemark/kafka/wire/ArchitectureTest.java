package io.tidemark.kafka.wire;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** The codec turns bytes into records and back, with the JDK alone. */
final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected String[] visiblePackages() {
        return new String[] {"io.tidemark.kafka.wire.."};
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return nobody();
    }

    @Test
    void shouldUseNoLibrary() {
        check(classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("java..", "org.jspecify..", "io.tidemark.kafka.wire..")
                .because("kafka-clients is the tests' reference, not a dependency"));
    }

    @Test
    void shouldUseNoIoThreadsOrLocks() {
        checkDeciders(resideInAPackage("io.tidemark.kafka.wire.."));
    }
}
