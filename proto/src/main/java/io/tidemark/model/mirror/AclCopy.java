package io.tidemark.model.mirror;

import io.tidemark.model.Acl;
import java.util.List;

/**
 * What a link changes of the cluster's ACLs, all or none. It never touches an entry that it did not add.
 *
 * @param add become the link's, unless the cluster has them already
 * @param revoke are deleted
 * @param release stay, as if an operator had created them
 */
public record AclCopy(String link, List<Acl> add, List<Acl> revoke, List<Acl> release) {
    public AclCopy {
        add = List.copyOf(add);
        revoke = List.copyOf(revoke);
        release = List.copyOf(release);
    }
}
