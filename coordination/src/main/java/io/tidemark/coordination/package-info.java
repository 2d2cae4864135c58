/** The cluster's agreement: what ZooKeeper holds, who decides, and how brokers are told. */
package io.tidemark.coordination;
