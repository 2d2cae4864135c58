package io.tidemark.systemtests;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.tidemark.architecture.ArchitectureContract;
import org.junit.jupiter.api.Test;

/** On top of everything: it may see every module, and its simulator is held to one order of events. */
final class ArchitectureTest extends ArchitectureContract {
    @Override
    protected String[] visiblePackages() {
        return new String[] {"io.tidemark.."};
    }

    @Override
    protected DescribedPredicate<JavaClass> mappers() {
        return DescribedPredicate.alwaysTrue();
    }

    @Test
    void shouldKeepTheChaosPackagesFreeOfCycles() {
        check(slices().matching("io.tidemark.chaos.(*)..").should().beFreeOfCycles());
    }

    @Test
    void shouldJudgeAChaosRunByItsFolderAlone() {
        check(noClasses()
                .that()
                .resideInAnyPackage("..chaos.check..", "..chaos.report..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "..chaos.cluster..",
                        "..chaos.nemesis..",
                        "..chaos.network..",
                        "..chaos.disk..",
                        "..chaos.schedule.."));
    }
}
