package io.tidemark.model;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Entries to add and entries to remove, all or none. To apply it twice changes nothing more.
 *
 * <p>An entry that is not strict includes its strict {@linkplain Acl#twin twin}: it replaces that one, its deletion removes either, and the
 * twin is not added beside it.
 */
public record AclChange(List<Acl> create, List<Acl> delete) {
    /** Of a cluster, from storage format 3 on; 2,000 before. */
    public static final int MAX_ACLS = 100_000;

    /** Throws {@link IllegalArgumentException} if it is too large or contradicts itself. */
    public AclChange {
        create = List.copyOf(create);
        delete = List.copyOf(delete);
        if (create.size() > MAX_ACLS || delete.size() > MAX_ACLS) {
            throw new IllegalArgumentException("a cluster has at most " + MAX_ACLS + " ACLs");
        }
        if (!Collections.disjoint(new HashSet<>(create), delete)) {
            throw new IllegalArgumentException("an ACL is both created and deleted");
        }
    }

    /** The part of it that makes a difference to {@code acls}. */
    public AclChange effectOn(List<Acl> acls) {
        Set<Acl> present = new HashSet<>(acls);
        Set<Acl> after = new HashSet<>(applyTo(acls));
        return new AclChange(
                create.stream()
                        .distinct()
                        .filter(acl -> !present.contains(acl) && after.contains(acl))
                        .toList(),
                delete.stream()
                        .flatMap(acl -> Stream.concat(Stream.of(acl), strictTwin(acl).stream()))
                        .distinct()
                        .filter(acl -> present.contains(acl) && !after.contains(acl))
                        .toList());
    }

    /** What {@code acls} become. */
    public List<Acl> applyTo(List<Acl> acls) {
        Set<Acl> after = new LinkedHashSet<>(acls);
        for (Acl acl : delete) {
            after.remove(acl);
            strictTwin(acl).ifPresent(after::remove);
        }
        after.addAll(create);
        List.copyOf(after).forEach(acl -> strictTwin(acl).ifPresent(after::remove));
        return List.copyOf(after);
    }

    private static Optional<Acl> strictTwin(Acl acl) {
        return acl.strict() ? Optional.empty() : acl.twin();
    }
}
