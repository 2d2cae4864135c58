/** Runs the transaction coordinator's decisions on a loop, over ports for its log, markers and producer ids. */
package io.tidemark.txn.shell;
