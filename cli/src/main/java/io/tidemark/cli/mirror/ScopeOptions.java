package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.model.mirror.MirrorLink.Scope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What {@code create} and {@code add} put into a link's scope, beside its topics. No option is split at commas, which patterns have. */
final class ScopeOptions {
    @Option(
            names = "--exclude",
            paramLabel = "REGEX",
            description = "leave out these topics, though existing mirrors stay; repeatable; default: none")
    private List<String> excluded = new ArrayList<>();

    @Option(
            names = "--groups",
            paramLabel = "REGEX",
            description = "copy the offsets of these groups; repeatable; default: all groups in a new link")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--principal",
            paramLabel = "OLD=NEW",
            description =
                    "rename a principal in the copied ACLs, split at the last =; repeatable; default: the same names")
    private List<String> principals = new ArrayList<>();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "topic setting that prevails over the source's; repeatable; default: none")
    private Map<String, String> configs = new LinkedHashMap<>();

    boolean namesGroups() {
        return !groups.isEmpty();
    }

    /** The scope with these options and topics added. A pattern of topics takes back an equal exclusion. */
    Scope addedTo(Scope base, List<String> topics) {
        Stream.concat(topics.stream(), excluded.stream()).forEach(ScopeOptions::refuseList);
        SortedMap<String, String> names = new TreeMap<>(base.principals());
        for (String pair : principals) {
            // A certificate's subject has equals signs.
            int equals = pair.lastIndexOf('=');
            if (equals < 1 || equals == pair.length() - 1) {
                throw new CommandFailure(ExitCode.USAGE, "--principal must be OLD=NEW, not \"" + pair + "\"");
            }
            names.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        SortedMap<String, String> settings = new TreeMap<>(base.configs());
        settings.putAll(configs);
        return new Scope(
                union(base.topics(), topics),
                union(
                        base.excludedTopics().stream()
                                .filter(each -> !topics.contains(each))
                                .toList(),
                        excluded),
                union(base.groups(), groups),
                base.copiesAcls(),
                names,
                base.replicationFactor(),
                settings);
    }

    /** MirrorMaker takes such a list. Here it would match nothing, and an exclusion would fail silently. */
    private static void refuseList(String pattern) {
        if (pattern.replaceAll("\\{[0-9,]*}|\\[[^\\]]*]", "").contains(",")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "the pattern \"" + pattern + "\" has a comma, which no topic's name has",
                    "separate names with |, or repeat the option");
        }
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
