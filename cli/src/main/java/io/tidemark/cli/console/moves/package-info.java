/** The pages of reassignments. */
package io.tidemark.cli.console.moves;
