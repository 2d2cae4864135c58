/** The {@code tidemark-chaos} command line. */
package io.tidemark.chaos.cli;
