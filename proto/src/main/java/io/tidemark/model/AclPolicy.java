package io.tidemark.model;

import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.AclTable.Rights;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Who may do what: brokers and super users everything, others what an ACL allows and none denies. Immutable. The time of a decision does
 * not grow with the number of entries.
 *
 * <p>A host is the caller's IP address, as {@link java.net.InetAddress#getHostAddress} gives it. Without one, only the entries for all hosts
 * apply.
 */
public final class AclPolicy {
    private static final String NO_HOST = "";
    private static final Access CREATE_TOPICS = Access.toCluster(Operation.CREATE);
    private static final Access ALTER_CLUSTER = Access.toCluster(Operation.ALTER);
    private static final Access IDEMPOTENT_WRITE = Access.toCluster(Operation.IDEMPOTENT_WRITE);
    /** Kafka's {@code authorizeByResourceType} asks about this name to learn whether topics are open to everyone. */
    private static final Access WRITE_SOME_TOPIC = Access.toTopic(Operation.WRITE, "hardcode");

    private static final int MAX_CACHED_WRITERS = 16_384;

    private final boolean enforced;
    private final List<Principal> superUsers;
    private final List<Acl> acls;
    private final boolean allowsEveryone;
    private final AclIndex index;
    /** Of all principals and hosts; filled only if everyone is allowed where no entry is. */
    private final AclTable all = new AclTable();
    /** Whether the entries of some tables let their principal write anywhere. Only a search can tell, so it is done once. */
    private final Map<List<AclTable>, Boolean> writers = new ConcurrentHashMap<>();

    /**
     * @param enforced whether the broker acts on it; the answers here do not depend on that
     * @param allowsEveryone see {@link #allowsEveryoneIfNoAclFound}
     */
    public AclPolicy(boolean enforced, List<Principal> superUsers, List<Acl> acls, boolean allowsEveryone) {
        this.enforced = enforced;
        this.superUsers = List.copyOf(superUsers);
        this.acls = List.copyOf(acls);
        this.allowsEveryone = allowsEveryone;
        this.index = new AclIndex(this.acls);
        if (allowsEveryone) {
            this.acls.forEach(all::add);
        }
    }

    /** A policy that allows nothing without an ACL. */
    public AclPolicy(boolean enforced, List<Principal> superUsers, List<Acl> acls) {
        this(enforced, superUsers, acls, false);
    }

    /** Whether the broker acts on it ({@code acl.enable}). */
    public boolean isEnforced() {
        return enforced;
    }

    /** Those of {@code acl.super.users} and {@code super.users}. */
    public List<Principal> superUsers() {
        return superUsers;
    }

    /** Whether everyone may do everything with a resource that no entry is about ({@code allow.everyone.if.no.acl.found}). */
    public boolean allowsEveryoneIfNoAclFound() {
        return allowsEveryone;
    }

    /** All entries. A cluster lists those on groups and then those on transactional ids last. */
    public List<Acl> acls() {
        return acls;
    }

    /** Whether ACLs do not apply to the principal. */
    public boolean isExempt(Principal principal) {
        return principal.isBroker() || superUsers.contains(principal);
    }

    /** Whether the principal's rights may differ from host to host. */
    public boolean dependsOnHost(Principal principal) {
        return index.namesHost(principal);
    }

    /** {@link #allowsAnything(Principal, String)} without a host. */
    public boolean allowsAnything(Principal principal) {
        return allowsAnything(principal, NO_HOST);
    }

    /** Whether any entry allows the principal anything, or none is needed. */
    public boolean allowsAnything(Principal principal, String host) {
        return allowsEveryone || index.of(principal, host).stream().anyMatch(AclTable::allowsAnything);
    }

    /** {@link #allowsProducerId(Principal, String)} without a host. */
    public boolean allowsProducerId(Principal principal) {
        return allowsProducerId(principal, NO_HOST);
    }

    /**
     * Whether the principal may have a producer id: by any entry that allows and is not strict, else as in Kafka, by IDEMPOTENT_WRITE on
     * the cluster or WRITE on some topic.
     */
    public boolean allowsProducerId(Principal principal, String host) {
        List<AclTable> tables = index.of(principal, host);
        if (tables.stream().anyMatch(AclTable::allowsBroadly)
                || allows(tables, IDEMPOTENT_WRITE)
                || isOpen(WRITE_SOME_TOPIC)) {
            return true;
        }
        if (writers.size() > MAX_CACHED_WRITERS) {
            writers.clear();
        }
        return writers.computeIfAbsent(tables, AclPolicy::allowsWriting);
    }

    private static boolean allowsWriting(List<AclTable> tables) {
        return tables.stream()
                .anyMatch(table -> table.allowsOnAny(
                        ResourceType.TOPIC,
                        Operation.WRITE,
                        (name, isPrefix) -> !rights(tables, ResourceType.TOPIC, name, isPrefix)
                                .denies(Operation.WRITE)));
    }

    /** {@link #objection(Principal, String, Access)} without a host. */
    public Optional<String> objection(Principal principal, Access needed) {
        return objection(principal, NO_HOST, needed);
    }

    /** Why a principal that is not exempt is refused; empty if it is allowed. As in Kafka, CREATE on the cluster creates any topic. */
    public Optional<String> objection(Principal principal, String host, Access needed) {
        List<AclTable> tables = index.of(principal, host);
        boolean createsTopic = needed.type() == ResourceType.TOPIC && needed.operation() == Operation.CREATE;
        if (allows(tables, needed) || (createsTopic && allows(tables, CREATE_TOPICS))) {
            return Optional.empty();
        }
        return Optional.of((rights(tables, needed).denies(needed.operation()) ? "an ACL denies" : "no ACL allows")
                + " principal " + principal + " " + needed
                + (!host.isEmpty() && dependsOnHost(principal) ? " from " + host : ""));
    }

    /** Why a principal may not change ACLs and users. That takes ALL on the cluster or, as in Kafka, ALTER on it by a strict entry. */
    public Optional<String> objectionToChangingRights(Principal principal, String host) {
        Rights rights = rights(index.of(principal, host), ALTER_CLUSTER);
        return rights.allowsStrictly(Operation.ALTER) && !rights.denies(Operation.ALTER)
                ? Optional.empty()
                : objection(principal, host, Access.toCluster(Operation.ALL));
    }

    private boolean allows(List<AclTable> tables, Access needed) {
        Rights rights = rights(tables, needed);
        if (rights.denies(needed.operation())) {
            return false;
        }
        return rights.allows(needed.operation())
                || (needed.type() == ResourceType.TOPIC
                        && needed.operation().broader() == Operation.DESCRIBE
                        && tables.stream().anyMatch(AclTable::describesAllTopics))
                || isOpen(needed);
    }

    private boolean isOpen(Access needed) {
        return allowsEveryone && rights(List.of(all), needed).isEmpty();
    }

    private static Rights rights(List<AclTable> tables, Access needed) {
        return rights(tables, needed.type(), needed.name(), false);
    }

    private static Rights rights(List<AclTable> tables, ResourceType type, String name, boolean isPrefix) {
        Rights sum = new Rights();
        for (AclTable table : tables) {
            table.collect(type, name, isPrefix, sum);
        }
        return sum;
    }
}
