/** The pages of topics. */
package io.tidemark.cli.console.topics;
