/** TransactionService: transactions for Tidemark's own clients and for operators. */
package io.tidemark.server.grpc.txn;
