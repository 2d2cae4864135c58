/** Commands that show the cluster and check its health. */
package io.tidemark.cli.cluster;
