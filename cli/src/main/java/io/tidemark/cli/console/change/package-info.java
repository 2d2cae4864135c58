/** Changes, which are commands of the command line: first their dry run, then the command itself. */
package io.tidemark.cli.console.change;
