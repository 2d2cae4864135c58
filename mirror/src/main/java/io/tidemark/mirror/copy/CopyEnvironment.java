package io.tidemark.mirror.copy;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What copying needs of its broker. All of it is thread-safe.
 *
 * @param links by name, as the controller last pushed them
 * @param controller sends reports once, and does not block
 */
public record CopyEnvironment(
        Sources sources,
        Function<String, Optional<MirrorLink>> links,
        Consumer<List<MirrorReport>> controller,
        MirrorSettings settings,
        LocalReplicas replicas,
        DiskLevels disks,
        Clock clock,
        EventLoops loops,
        MeterRegistry registry,
        SafetyRules rules) {}
