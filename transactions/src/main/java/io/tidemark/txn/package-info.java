/** The decisions of the transaction coordinator. Pure: no I/O, threads, clocks or protocol. */
package io.tidemark.txn;
