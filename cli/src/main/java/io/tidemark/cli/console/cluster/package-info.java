/** The page of the cluster and its brokers. */
package io.tidemark.cli.console.cluster;
