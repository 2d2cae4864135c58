package io.tidemark.mirror;

import com.google.re2j.Pattern;
import io.tidemark.model.TopicNames;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.text.internal.Escapes;
import java.util.List;
import java.util.Optional;

/** Which topics and groups of its source a link copies. Immutable. Making one compiles the patterns, so keep it while they stay. */
public final class LinkScope {
    private static final int MAX_QUOTED = 60;
    private static final List<String> SAMPLE_ENDS = List.of("0", "q", "Z", "-x", "_q.7-Xw.k3_Jv-9z");

    /**
     * The state of the source's brokers and of their tools. Each is named, because applications have topics such as {@code heartbeats},
     * {@code orders.internal} and {@code _confluent-ksql-*} too (KIP-1074).
     */
    private static final java.util.regex.Pattern INTERNAL = java.util.regex.Pattern.compile(String.join(
            "|",
            "__(share_group_state|cluster_metadata|remote_log_metadata|amazon_msk_canary(_state)?)",
            "mm2-(offset-syncs|offsets|configs|status)\\..+\\.internal",
            ".+\\.checkpoints\\.internal",
            "_confluent-(command|license|metrics|monitoring|telemetry-metrics|quotas|tier-state)",
            "_confluent-(link-metadata|metadata-auth|controlcenter-.*)",
            "_confluent_balancer_.*",
            "__confluent\\.support\\.metrics"));

    private final List<Pattern> topics;
    private final List<Pattern> excludedTopics;
    private final List<Pattern> groups;

    private LinkScope(MirrorLink.Scope scope) {
        topics = compile(scope.topics());
        excludedTopics = compile(scope.excludedTopics());
        groups = compile(scope.groups());
    }

    /** @throws IllegalArgumentException for a pattern that is invalid or too complex; the message names it */
    public static LinkScope of(MirrorLink.Scope scope) {
        return new LinkScope(scope);
    }

    /** Empty for stored patterns that this release cannot compile. Such a link counts as paused. */
    public static Optional<LinkScope> ifValid(MirrorLink.Scope scope) {
        try {
            return Optional.of(of(scope));
        } catch (IllegalArgumentException reportedBySync) {
            return Optional.empty();
        }
    }

    /** Whether no link copies a topic of that name, whatever its patterns. */
    public static boolean isInternal(String topic) {
        return TopicNames.isInternal(topic) || INTERNAL.matcher(topic).matches();
    }

    public boolean hasTopic(String topic) {
        return TopicNames.isLegal(topic)
                && matches(topics, topic)
                && !matches(excludedTopics, topic)
                && !isInternal(topic);
    }

    public boolean hasGroup(String group) {
        return matches(groups, group);
    }

    /** Whether it has every topic whose name begins so, as far as a few samples show. */
    public boolean hasTopicsFrom(String prefix) {
        return SAMPLE_ENDS.stream().allMatch(end -> hasTopic(prefix + end));
    }

    /** As {@link #hasTopicsFrom}. */
    public boolean hasGroupsFrom(String prefix) {
        return SAMPLE_ENDS.stream().allMatch(end -> hasGroup(prefix + end));
    }

    private static boolean matches(List<Pattern> patterns, String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(name));
    }

    private static List<Pattern> compile(List<String> patterns) {
        return patterns.stream().map(LinkScope::compile).toList();
    }

    private static Pattern compile(String regex) {
        try {
            return BoundedPatterns.compile(regex);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("\"" + Escapes.masked(regex, MAX_QUOTED) + "\": " + e.getMessage(), e);
        }
    }
}
