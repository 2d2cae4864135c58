package io.tidemark.mirror.sync;

import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.mirror.AclCopy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a link has to change of this cluster's ACLs, by one listing of the source. Pure.
 *
 * @param problems by ACL in words
 */
record AclPlan(Set<Acl> add, Set<Acl> revoke, SortedMap<String, String> problems) {
    static final AclPlan NONE =
            new AclPlan(Collections.emptySet(), Collections.emptySet(), Collections.emptySortedMap());

    /** The store takes 8 MiB at once, and an entry can have 3 KB. */
    static final int MAX_CHANGE = 2_000;

    static AclPlan of(WantedAcls wanted, WantedAcls.Facts facts) {
        SortedMap<String, String> problems = new TreeMap<>(wanted.problems());
        Set<Acl> add = new LinkedHashSet<>();
        Set<Acl> revoke = new LinkedHashSet<>();
        if (wanted.isTooMany()) {
            return new AclPlan(add, revoke, problems);
        }
        wanted.entries().stream()
                .filter(acl -> !wanted.isPresent(acl))
                .filter(acl -> denies(acl) || !wanted.lacksDenial())
                .forEach(add::add);
        for (Acl acl : facts.here().all()) {
            if (!facts.isCopied(acl) || wanted.entries().contains(acl) || (denies(acl) && wanted.lacksDenial())) {
                continue;
            }
            if (!mayServeSwitched(acl, facts.topics())) {
                revoke.add(acl);
            } else if (acl.access().type() != Access.ResourceType.TOPIC || acl.isPrefix()) {
                problems.put(
                        acl.toString(),
                        "the source has it no more, but clients that have moved may need it; delete it here, or create it here to keep it");
            }
        }
        return new AclPlan(add, revoke, problems);
    }

    /** Tidying the source after a cut-over must not lock out the applications that run here. */
    private static boolean mayServeSwitched(Acl acl, TopicSurvey topics) {
        return acl.access().type() == Access.ResourceType.TOPIC
                ? Names.of(acl).includesAny(topics.switched())
                : !topics.switched().isEmpty();
    }

    private static boolean denies(Acl acl) {
        return acl.permission() == Acl.Permission.DENY;
    }

    /** Whether an earlier plan has asked for all of this one. */
    boolean isConfirmedBy(AclPlan earlier) {
        return earlier.add.containsAll(add) && earlier.revoke.containsAll(revoke);
    }

    /**
     * The changes that an earlier plan has asked for too. None of their prefixes allows what a denial of either side forbids: denials come
     * first and go last, and while one is unconfirmed nothing more is allowed.
     */
    List<AclCopy> changes(String link, AclPlan earlier) {
        boolean hasAllDenials = add.stream().filter(AclPlan::denies).allMatch(earlier.add::contains);
        boolean revokesAllAllowances =
                revoke.stream().filter(acl -> !denies(acl)).allMatch(earlier.revoke::contains);
        List<Acl> ordered = Stream.of(
                        add.stream().filter(AclPlan::denies),
                        add.stream().filter(acl -> !denies(acl) && hasAllDenials),
                        revoke.stream().filter(acl -> !denies(acl)),
                        revoke.stream().filter(acl -> denies(acl) && hasAllDenials && revokesAllAllowances))
                .flatMap(Function.identity())
                .filter(acl -> (add.contains(acl) ? earlier.add : earlier.revoke).contains(acl))
                .toList();
        List<AclCopy> changes = new ArrayList<>();
        for (int from = 0; from < ordered.size(); from += MAX_CHANGE) {
            List<Acl> slice = ordered.subList(from, Math.min(ordered.size(), from + MAX_CHANGE));
            changes.add(new AclCopy(
                    link,
                    slice.stream().filter(add::contains).toList(),
                    slice.stream().filter(revoke::contains).toList(),
                    List.of()));
        }
        return changes;
    }
}
