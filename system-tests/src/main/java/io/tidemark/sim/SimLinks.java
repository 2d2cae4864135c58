package io.tidemark.sim;

import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.source.Sources;
import java.util.function.Function;

/**
 * What the brokers of a cluster with links have beside the others. They also advertise a Kafka listener.
 *
 * @param sources how a process reaches them
 */
public record SimLinks(Function<ProcessThreads, Sources> sources, MirrorSettings settings) {}
