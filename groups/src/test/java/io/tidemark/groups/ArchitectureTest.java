package io.tidemark.groups;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** The module knows no protocol, and only its shell has threads and I/O. */
final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected String[] visiblePackages() {
        return new String[] {"io.tidemark.groups..", "io.tidemark.core.runtime.."};
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return named("ValueMapper", "ShareMapper", "ShareValueMapper");
    }

    @Test
    void shouldDecideWithoutDoing() {
        checkDeciders(JavaClass.Predicates.resideInAnyPackage(
                "io.tidemark.groups", "io.tidemark.groups.assign", "io.tidemark.groups.share"));
    }
}
