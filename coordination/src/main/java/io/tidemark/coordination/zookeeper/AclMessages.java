package io.tidemark.coordination.zookeeper;

import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.wire.store.v1.AclsNode;
import io.tidemark.wire.store.v1.AclsNodeOrBuilder;
import io.tidemark.wire.store.v1.StoredAcl;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** For a node that older versions may read. */
    static AclsNode node(List<Acl> acls) {
        return node(acls, Collections.emptyMap(), true);
    }

    /** Only versions that know strict entries read chunks, so each entry is written once. */
    static AclsNode chunk(List<Acl> acls, Map<Acl, String> links) {
        return node(acls, links, false);
    }

    private static AclsNode node(List<Acl> acls, Map<Acl, String> links, boolean forOlderVersions) {
        AclsNode.Builder node = AclsNode.newBuilder().setVersion(ZkMessages.VERSION);
        for (Acl acl : acls) {
            boolean inSection = forOlderVersions && acl.strict() && !acl.needsFormat3();
            if (inSection) {
                fill(node.getStrictBuilder().addAclsBuilder(), acl);
            }
            if (!inSection || fallback(acl).isPresent()) {
                StoredAcl.Builder entry = fill(
                        switch (acl.access().type()) {
                            case CLUSTER, TOPIC, DELEGATION_TOKEN, USER -> node.addAclsBuilder();
                            case GROUP -> node.getGroupsBuilder().addAclsBuilder();
                            case TRANSACTIONAL_ID ->
                                node.getTransactionalIdsBuilder().addAclsBuilder();
                        },
                        acl);
                if (acl.strict() && !inSection) {
                    entry.setStrict(true);
                }
                Optional.ofNullable(links.get(acl)).ifPresent(entry::setLink);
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
        listed(node)
                .map(each -> acl(each, false))
                .forEach(acl -> acls.add(fallbacks.contains(acl) ? acl.twin().orElseThrow() : acl));
        strict.stream().filter(acl -> fallback(acl).isEmpty()).forEach(acls::add);
        return List.copyOf(acls);
    }

    /** The link of each entry that has one. */
    static Map<Acl, String> links(AclsNodeOrBuilder node) {
        Map<Acl, String> links = new LinkedHashMap<>();
        listed(node)
                .filter(each -> !each.getLink().isEmpty())
                .forEach(each -> links.put(acl(each, false), each.getLink()));
        return links;
    }

    private static Stream<StoredAcl> listed(AclsNodeOrBuilder node) {
        return Stream.of(
                        node.getAclsList(),
                        node.getGroups().getAclsList(),
                        node.getTransactionalIds().getAclsList())
                .flatMap(List::stream);
    }

    /** It lets its principal describe more than the strict entry does, and change nothing more. So an allowed ALTER has none. A denial's denies more. */
    private static Optional<Acl> fallback(Acl strict) {
        return strict.twin()
                .filter(twin -> twin.permission() == Acl.Permission.DENY
                        || twin.access().operation() != Operation.ALTER);
    }

    private static StoredAcl.Builder fill(StoredAcl.Builder entry, Acl acl) {
        if (!acl.host().equals(Acl.ANY)) {
            entry.setHost(acl.host());
        }
        if (acl.literal()) {
            entry.setLiteral(true);
        }
        if (!acl.principalType().equals(Acl.USER)) {
            entry.setPrincipalType(acl.principalType());
        }
        return entry.setPermission(acl.permission().name())
                .setPrincipal(acl.principal())
                .setOperation(acl.access().operation().name())
                .setResource(acl.access().type().name())
                .setName(acl.access().name());
    }

    /** Throws {@link IllegalArgumentException} for an entry that this version does not understand. */
    static Acl acl(StoredAcl stored, boolean inStrictSection) {
        return new Acl(
                Acl.Permission.valueOf(stored.getPermission()),
                stored.getPrincipal(),
                new Access(
                        Operation.valueOf(stored.getOperation()),
                        Access.ResourceType.valueOf(stored.getResource()),
                        stored.getName()),
                inStrictSection || stored.getStrict(),
                stored.getHost().isEmpty() ? Acl.ANY : stored.getHost(),
                stored.getLiteral(),
                stored.getPrincipalType().isEmpty() ? Acl.USER : stored.getPrincipalType());
    }
}
