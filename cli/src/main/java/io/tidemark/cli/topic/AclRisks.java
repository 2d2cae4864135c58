package io.tidemark.cli.topic;

import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.internal.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** How a change of ACLs can take access away. Pure. */
final class AclRisks {
    /** Stands for a principal that no entry names. */
    private static final Principal ANYONE = new Principal("(any other principal)");

    private AclRisks() {}

    /** Sentences for a prompt; none if the change only grants access. */
    static List<String> of(AclPolicy before, AclChange change) {
        List<String> risks = new ArrayList<>();
        if (!change.delete().isEmpty()
                || change.create().stream().anyMatch(acl -> acl.permission() == Acl.Permission.DENY)) {
            risks.add("ACLs will be deleted or will deny access, which also affects connected clients.");
        }
        AclPolicy after = new AclPolicy(
                before.isEnforced(),
                before.superUsers(),
                change.applyTo(before.acls()),
                before.allowsEveryoneIfNoAclFound());
        List<String> lockedOut = Stream.concat(before.acls().stream(), change.create().stream())
                .filter(acl -> acl.principalType().equals(Acl.USER))
                .filter(acl -> mayChangeAcls(before, acl) && !mayChangeAcls(after, acl))
                .map(Acl::principal)
                .distinct()
                .toList();
        if (!lockedOut.isEmpty()) {
            risks.add("These principals will no longer be able to change ACLs: " + String.join(", ", lockedOut) + ".");
        }
        if (before.allowsEveryoneIfNoAclFound() && !change.create().isEmpty()) {
            risks.add("The first ACL on a resource closes it to all clients that no ACL allows.");
        }
        return risks;
    }

    /** Whether the entry's principal may, at the entry's host or at the address that its range is written with. */
    private static boolean mayChangeAcls(AclPolicy policy, Acl of) {
        Principal principal = of.principal().equals(Acl.ANY) ? ANYONE : new Principal(of.principal());
        String host = Hosts.address(of.host().split("/", 2)[0]).orElse("");
        return policy.isExempt(principal)
                || policy.objectionToChangingRights(principal, host).isEmpty();
    }
}
