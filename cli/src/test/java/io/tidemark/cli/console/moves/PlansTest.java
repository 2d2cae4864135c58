package io.tidemark.cli.console.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How many plans are made and kept, and what becomes of their files. */
final class PlansTest {
    private static final PlanForm FORM = new PlanForm(Fixtures.request("goal=leaders"));
    private static final Outcome WRITTEN = new Outcome.Failed(List.of("written"));

    private final List<Path> files = new ArrayList<>();
    private final Deque<Runnable> waiting = new ArrayDeque<>();

    @TempDir
    private Path parent;

    private Plans plans(PlanDirectory directory, Executor threads) {
        return new Plans(directory, (form, file) -> write(file), threads, new Fixtures.SteppedClock());
    }

    private Outcome write(Path file) {
        try {
            files.add(Files.writeString(file, "{}"));
            return WRITTEN;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldDropTheOldestPlanWithItsFile() {
        Plans plans = plans(new PlanDirectory(parent), Runnable::run);

        for (int i = 0; i <= Plans.MAX_KEPT; i++) {
            plans.start(FORM);
        }

        assertThat(plans.find(1)).isEmpty();
        assertThat(plans.all()).hasSize(Plans.MAX_KEPT);
        assertThat(files.get(0)).doesNotExist();
        assertThat(files.subList(1, files.size())).allMatch(Files::exists);
    }

    @Test
    void shouldDeleteTheFileOfAPlanThatWasDroppedWhileItWasMade() {
        Plans plans = plans(new PlanDirectory(parent), waiting::add);
        for (int i = 0; i <= Plans.MAX_KEPT; i++) {
            plans.start(FORM);
        }

        waiting.remove().run();

        assertThat(files.get(0)).doesNotExist();
    }

    @Test
    void shouldRefuseAPlanUntilAnotherIsReady() {
        Plans plans = plans(new PlanDirectory(parent), waiting::add);
        for (int i = 0; i < Plans.MAX_AT_ONCE; i++) {
            plans.start(FORM);
        }

        assertThat(plans.start(FORM).outcome()).asString().contains("2 other plans are being made");
        waiting.remove().run();
        assertThat(plans.start(FORM).outcome()).isEqualTo(new Outcome.Pending());
    }

    @Test
    void shouldTellEachFailureAndGoOn() {
        Plans plans = new Plans(
                new PlanDirectory(parent),
                (form, file) -> {
                    throw new CommandFailure(ExitCode.FAILED, "why", "what");
                },
                Runnable::run,
                new Fixtures.SteppedClock());

        for (int i = 0; i <= Plans.MAX_AT_ONCE; i++) {
            assertThat(plans.start(FORM).outcome()).isEqualTo(new Outcome.Failed(List.of("why", "next: what")));
        }
    }

    @Test
    void shouldKeepFilesPrivateAndLeaveNothing() throws IOException {
        PlanDirectory directory = new PlanDirectory(parent);
        Plans plans = plans(directory, Runnable::run);
        assertThat(parent).isEmptyDirectory();

        plans.start(FORM);

        assertThat(Files.getPosixFilePermissions(files.get(0).getParent()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        directory.remove();
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void shouldReplaceADirectoryThatWasCleanedAway() {
        PlanDirectory directory = new PlanDirectory(parent);
        Plans plans = plans(directory, Runnable::run);
        plans.start(FORM);
        directory.remove();

        assertThat(plans.start(FORM).outcome()).isEqualTo(WRITTEN);
    }

    @Test
    void shouldSayWhyThereIsNoDirectory() {
        Plans plans = plans(new PlanDirectory(parent.resolve("absent")), Runnable::run);

        assertThat(plans.start(FORM).outcome()).asString().contains("cannot create a directory for plans");
    }
}
