package io.tidemark.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;

/**
 * {@code ./test --long sweep}: runs each test that has a {@link LogRig} or {@link SweptRun#files} again for each of its file operations, with that one
 * failing. The test then meets a storage failure, or all its assertions hold, or the operation is a documented tolerance;
 * nothing hangs; and the logs open again, unless the test itself breaks them so that they must not.
 *
 * <p>{@link FaultSweep} knows its scenarios, and so also judges the fence and every record. Tests whose threads race have
 * no order of operations that could be repeated: they are named and left out.
 */
public final class EveryTestSweep implements InvocationInterceptor {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {

        invocation.proceed();
        sweep(call.getExecutable(), () -> runAnew(call));
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
            throws Throwable {
        interceptTestMethod(invocation, call, context);
    }

    private static void sweep(Method method, Executable test) {
        String name = method.getDeclaringClass().getSimpleName() + "." + method.getName();
        SweptRun survey = SweptRun.survey(test);
        if (survey.calls().isEmpty() && survey.thrown().isEmpty()) {
            return;
        }
        if (survey.hasOtherThreads() || survey.thrown().isPresent()) {
            System.out.printf(
                    "not swept: %s: %s%n",
                    name, survey.thrown().map(Throwable::toString).orElse("several threads"));
            return;
        }
        boolean mustOpen = !survey.hasRefusedStart() && survey.reopen().isEmpty();
        List<String> wrong = new ArrayList<>();
        for (long call : survey.calls()) {
            SweptRun run = assertTimeoutPreemptively(PATIENCE, () -> SweptRun.failing(call, test), "operation " + call);
            String hit = run.hit().orElseThrow();
            boolean isTolerated = survey.isOfScrubber(call)
                    || FaultSweep.TOLERANCES.stream().anyMatch(tolerance -> hit.matches(tolerance.pattern()));
            if (!isTolerated
                    && !run.metStorageFailure()
                    && !run.metFailureOfPart()
                    && !method.isAnnotationPresent(SwallowsStorageFailures.class)) {
                run.thrown().ifPresent(thrown -> wrong.add(call + ", " + hit + ": " + thrown));
            }
            if (mustOpen) {
                run.reopen().ifPresent(refusal -> wrong.add(call + ", " + hit + ": does not open again: " + refusal));
            }
        }
        System.out.printf("swept: %s: %d operations%n", name, survey.calls().size());
        assertThat(wrong).isEmpty();
    }

    private static void runAnew(ReflectiveInvocationContext<Method> call) throws Throwable {
        Constructor<?> constructor = call.getTargetClass().getDeclaredConstructor();
        constructor.setAccessible(true);
        try {
            Object instance = constructor.newInstance();
            for (Method method : call.getTargetClass().getDeclaredMethods()) {
                if (method.isAnnotationPresent(BeforeEach.class)) {
                    method.setAccessible(true);
                    method.invoke(instance);
                }
            }
            call.getExecutable().setAccessible(true);
            call.getExecutable().invoke(instance, call.getArguments().toArray());
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
