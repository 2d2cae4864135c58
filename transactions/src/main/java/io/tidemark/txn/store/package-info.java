/** The format of the records in the transaction topic. */
package io.tidemark.txn.store;
