package io.tidemark.core.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Where the cluster agrees. Keys in parentheses.
 *
 * @param connect {@code host:port,host:port/chroot} ({@code zookeeper.connect})
 * @param sessionTimeout how long a silent broker keeps its registration ({@code zookeeper.session.timeout.ms})
 * @param digestFile holds the credentials; empty without authentication ({@code zookeeper.digest.file})
 */
public record ZooKeeperConfig(String connect, Duration sessionTimeout, Optional<Path> digestFile) {}
