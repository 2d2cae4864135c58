/** The pages of records. */
package io.tidemark.cli.console.records;
