/** Reads the cluster in the background, so that no page waits for it. */
package io.tidemark.cli.console.sample;
