/** {@code tidemark zk}: what the cluster keeps in ZooKeeper, read without a broker. */
package io.tidemark.cli.zk;
