package io.tidemark.sweep;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test in which a storage failure that {@link EveryTestSweep} causes never comes out: the test expects one of its own and
 * takes the sweep's for it, or does another thread's work inside a file operation. Its assertions and fences then say nothing; that it ends,
 * and that its logs open again, is still required.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface SwallowsStorageFailures {}
