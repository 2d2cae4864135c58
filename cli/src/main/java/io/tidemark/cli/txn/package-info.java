/** {@code tidemark txn}: lists, describes and aborts transactions. */
package io.tidemark.cli.txn;
