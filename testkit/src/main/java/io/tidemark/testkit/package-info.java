/** A cluster inside the JVM of a test: {@link io.tidemark.testkit.TidemarkCluster}, and its JUnit extension. */
package io.tidemark.testkit;
