/** The page of who uses the cluster. */
package io.tidemark.cli.console.clients;
