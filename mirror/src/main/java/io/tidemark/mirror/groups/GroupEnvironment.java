package io.tidemark.mirror.groups;

import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;

/** What the copy of offsets needs of its broker. All of it is thread-safe. */
public record GroupEnvironment(
        Sources sources,
        LocalGroups local,
        LinkProblems problems,
        MirrorSettings settings,
        Clock clock,
        EventLoops loops,
        SafetyRules rules) {}
