/** The processes of a run: brokers and a ZooKeeper ensemble, started from an installed distribution. */
package io.tidemark.chaos.cluster;
