/** Connects transaction coordinators with the leaders of partitions and the coordinators of groups. The simulator runs it too. */
package io.tidemark.server.txn;
