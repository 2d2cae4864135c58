/** {@code tidemark mirror}: links to other clusters. */
package io.tidemark.cli.mirror;
