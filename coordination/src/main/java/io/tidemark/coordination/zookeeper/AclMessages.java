package io.tidemark.coordination.zookeeper;

import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.wire.store.v1.AclsNode;
import io.tidemark.wire.store.v1.AclsNodeOrBuilder;
import io.tidemark.wire.store.v1.StoredAcl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Between ACLs and the message of their node. Pure.
 *
 * <p>Versions that do not know strict entries keep their section without reading it. So that clients keep their access during an upgrade and
 * after a rollback, most strict entries have a fallback in the lists that those versions read.
 */
final class AclMessages {
    private AclMessages() {}

    static AclsNode node(List<Acl> acls) {
        AclsNode.Builder node = AclsNode.newBuilder().setVersion(ZkMessages.VERSION);
        for (Acl acl : acls) {
            if (acl.strict()) {
                fill(node.getStrictBuilder().addAclsBuilder(), acl);
            }
            if (!acl.strict() || fallback(acl).isPresent()) {
                fill(
                        switch (acl.access().type()) {
                            case CLUSTER, TOPIC, DELEGATION_TOKEN, USER -> node.addAclsBuilder();
                            case GROUP -> node.getGroupsBuilder().addAclsBuilder();
                            case TRANSACTIONAL_ID ->
                                node.getTransactionalIdsBuilder().addAclsBuilder();
                        },
                        acl);
            }
        }
        return node.build();
    }

    static List<Acl> acls(AclsNodeOrBuilder node) {
        List<Acl> strict = node.getStrict().getAclsList().stream()
                .map(each -> acl(each, true))
                .toList();
        Set<Acl> fallbacks = new HashSet<>();
        strict.forEach(acl -> fallback(acl).ifPresent(fallbacks::add));
        List<Acl> acls = new ArrayList<>();
        Stream.of(
                        node.getAclsList(),
                        node.getGroups().getAclsList(),
                        node.getTransactionalIds().getAclsList())
                .flatMap(List::stream)
                .map(each -> acl(each, false))
                .forEach(acl -> acls.add(fallbacks.contains(acl) ? acl.twin().orElseThrow() : acl));
        strict.stream().filter(acl -> fallback(acl).isEmpty()).forEach(acls::add);
        return List.copyOf(acls);
    }

    /** It lets its principal describe more than the strict entry does, and change nothing more. So an allowed ALTER has none. A denial's denies more. */
    private static Optional<Acl> fallback(Acl strict) {
        return strict.twin()
                .filter(twin -> twin.permission() == Acl.Permission.DENY
                        || twin.access().operation() != Operation.ALTER);
    }

    private static void fill(StoredAcl.Builder entry, Acl acl) {
        entry.setPermission(acl.permission().name())
                .setPrincipal(acl.principal())
                .setOperation(acl.access().operation().name())
                .setResource(acl.access().type().name())
                .setName(acl.access().name());
    }

    private static Acl acl(StoredAcl stored, boolean strict) {
        return new Acl(
                Acl.Permission.valueOf(stored.getPermission()),
                stored.getPrincipal(),
                new Access(
                        Operation.valueOf(stored.getOperation()),
                        Access.ResourceType.valueOf(stored.getResource()),
                        stored.getName()),
                strict);
    }
}
