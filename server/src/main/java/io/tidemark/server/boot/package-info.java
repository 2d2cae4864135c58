/** The broker process: its configuration file, threads, ZooKeeper client and listeners, around a {@code BrokerAssembly}. */
package io.tidemark.server.boot;
