/** The page of open transactions. */
package io.tidemark.cli.console.transactions;
