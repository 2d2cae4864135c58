package io.tidemark.model.mirror;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A link copies topics from one source.
 *
 * @param name also that of the source's file in {@code mirror.sources.dir}
 * @param sourceClusterId which each connection to the source checks
 * @param bytesPerSecond what each broker may copy; 0 for no limit
 * @param isPaused nothing is copied, neither records nor topics, settings, ACLs or offsets
 */
public record MirrorLink(String name, String sourceClusterId, Scope scope, long bytesPerSecond, boolean isPaused) {
    /** What {@link #isLegalName} asks, for messages. */
    public static final String NAME_RULE =
            "a link's name has 1 to 64 of a-z A-Z 0-9 . _ - and begins with a letter or a digit";

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}");

    /** Whether a link may be called so. The name becomes part of a file's and of a ZooKeeper node's. */
    public static boolean isLegalName(String name) {
        return NAME.matcher(name).matches();
    }

    /**
     * What a link copies, and how. Patterns are RE2's, and match whole names.
     *
     * @param topics a topic is copied if it matches one of these, and none of {@code excludedTopics}
     * @param groups the offsets of a group are copied if it matches one of these
     * @param principals the names here of the source's principals; others keep theirs
     * @param replicationFactor of new topics; 0 for the cluster's default
     * @param configs overrides that the topics get whatever the source has, such as {@code remote.storage.enable}
     */
    public record Scope(
            List<String> topics,
            List<String> excludedTopics,
            List<String> groups,
            boolean copiesAcls,
            SortedMap<String, String> principals,
            int replicationFactor,
            SortedMap<String, String> configs) {
        public Scope {
            topics = List.copyOf(topics);
            excludedTopics = List.copyOf(excludedTopics);
            groups = List.copyOf(groups);
            principals = Collections.unmodifiableSortedMap(new TreeMap<>(principals));
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }

        /** Those topics, with all groups and their ACLs. */
        public static Scope of(String topics) {
            return new Scope(List.of(topics), List.of(), List.of(".*"), true, new TreeMap<>(), 0, new TreeMap<>());
        }
    }
}
