package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * {@code ./test --long sweep}: runs each test that takes its logs or files from {@link SweptRun} again for each of its file operations,
 * with that one failing. Unless it is a {@link Tolerance}, the test then meets a storage failure or all its assertions hold, and a log
 * that was being changed is fenced. Nothing hangs; and the logs open again, unless the test itself breaks them so that they must not.
 *
 * <p>Tests whose threads race have no order of operations that could be repeated: they are named and left out.
 */
public final class EveryTestSweep implements InvocationInterceptor {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        invocation.proceed();
        new Sweep(call).run();
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        interceptTestMethod(invocation, call, context);
    }

    /** What a run without a fault has shown. It does not keep that run's disks, which can take much of the heap. */
    private record Survey(Map<Place, Long> calls, boolean mustOpen, Optional<String> obstacle) {}

    /** Of one test. */
    private static final class Sweep {
        private final ReflectiveInvocationContext<Method> test;
        private final List<String> wrong = new ArrayList<>();
        private int fences;

        private Sweep(ReflectiveInvocationContext<Method> test) {
            this.test = test;
        }

        private void run() throws IOException {
            String name = test.getTargetClass().getSimpleName() + "."
                    + test.getExecutable().getName();
            Survey survey = survey();
            if (survey.obstacle().isPresent()) {
                System.out.printf("not swept: %s: %s%n", name, survey.obstacle().get());
            } else if (!survey.calls().isEmpty()) {
                for (Map.Entry<Place, Long> call : survey.calls().entrySet()) {
                    fail(call.getValue(), call.getKey(), survey.mustOpen());
                }
                System.out.printf(
                        "swept: %s: %d operations, %d fences%s%n",
                        name, survey.calls().size(), fences, survey.mustOpen() ? "" : ", need not open again");
                assertThat(wrong).isEmpty();
            }
        }

        private Survey survey() throws IOException {
            try (TestReplay replay = new TestReplay(test)) {
                SweptRun run = SweptRun.survey(replay);
                boolean mustOpen = run.reopen().isEmpty() && !run.hasRefusedStart();
                Optional<String> obstacle = run.thrown()
                        .map(Throwable::toString)
                        .or(() -> run.hasOtherThreads() ? Optional.of("several threads") : Optional.empty());
                return new Survey(run.calls(), mustOpen, obstacle);
            }
        }

        private void fail(long call, Place place, boolean mustOpen) throws IOException {
            try (TestReplay replay = new TestReplay(test)) {
                SweptRun run =
                        assertTimeoutPreemptively(PATIENCE, () -> SweptRun.failing(call, replay), place::toString);
                assertThat(run.hasHit())
                        .as("the test repeats operation %d, at %s; it threw %s", call, place, run.thrown())
                        .isTrue();
                String what = "\n" + call + ", " + run.hit() + " at " + place + ": ";
                if (!place.mayFail() && Tolerance.ALL.stream().noneMatch(each -> each.covers(run.hit()))) {
                    judge(run, place, what);
                }
                run.reopen()
                        .filter(refusal -> mustOpen)
                        .ifPresent(refusal -> wrong.add(what + "does not open again: " + refusal));
            }
        }

        private void judge(SweptRun run, Place place, String what) {
            if (test.getExecutable().isAnnotationPresent(SwallowsStorageFailures.class)) {
                return;
            }
            if (!run.metStorageFailure() && !run.metFailureOfPart()) {
                run.thrown().ifPresent(thrown -> wrong.add(what + thrown));
            }
            if (place.leavesLogAsItIs() || run.logOfHit().isEmpty()) {
                return;
            }
            if (SweptRun.isFenced(run.logOfHit().get())) {
                fences++;
            } else {
                wrong.add(what + "the log is not fenced");
            }
        }
    }
}
