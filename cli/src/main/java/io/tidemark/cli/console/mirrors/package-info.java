/** The page of links to other clusters. */
package io.tidemark.cli.console.mirrors;
