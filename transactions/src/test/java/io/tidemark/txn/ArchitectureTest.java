package io.tidemark.txn;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** The module knows no protocol, and of groups only the shell and what their deciders share. */
final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected String[] visiblePackages() {
        return new String[] {"io.tidemark.txn..", "io.tidemark.groups", "io.tidemark.groups.shell"};
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return named("TxnCodec");
    }

    @Test
    void shouldDecideWithoutDoing() {
        checkDeciders(JavaClass.Predicates.resideInAPackage("io.tidemark.txn"));
        checkNoPackageCycles("io.tidemark");
    }
}
