package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.Filter;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.Acl;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between ACLs and Kafka's bindings, which have the fields of a {@link Creation}. A binding becomes a strict entry, which
 * keeps its meaning and is listed as it was written. Pure.
 */
public final class AclBindings {
    // Kafka's ids. Those of UNKNOWN and ANY are the same in all four enums.
    private static final int ANY = 1;
    private static final int MATCH = 2;
    private static final int LITERAL = 3;
    private static final int PREFIXED = 4;
    private static final int ALLOW = 3;

    // Kafka's names, by id.
    private static final List<String> RESOURCES =
            List.of("UNKNOWN", "ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "DELEGATION_TOKEN", "USER");
    private static final List<String> PATTERNS = List.of("UNKNOWN", "ANY", "MATCH", "LITERAL", "PREFIXED");
    private static final List<String> PERMISSIONS = List.of("UNKNOWN", "ANY", "DENY", "ALLOW");
    private static final List<String> OPERATION_NAMES = List.of(
            "UNKNOWN",
            "ANY",
            "ALL",
            "READ",
            "WRITE",
            "CREATE",
            "DELETE",
            "ALTER",
            "DESCRIBE",
            "CLUSTER_ACTION",
            "DESCRIBE_CONFIGS",
            "ALTER_CONFIGS",
            "IDEMPOTENT_WRITE",
            "CREATE_TOKENS",
            "DESCRIBE_TOKENS",
            "TWO_PHASE_COMMIT");

    private static final String CLUSTER_NAME = "kafka-cluster";

    private AclBindings() {}

    static Creation toBinding(Acl acl) {
        boolean isCluster = acl.access().type() == ResourceType.CLUSTER;
        String name = isCluster ? CLUSTER_NAME : acl.access().name();
        boolean isPrefix = acl.isPrefix() && name.length() > 1;
        return new Creation(
                RESOURCES.indexOf(acl.access().type().name()),
                isPrefix ? name.substring(0, name.length() - 1) : name,
                isPrefix ? PREFIXED : LITERAL,
                acl.principalType() + ":" + acl.principal(),
                acl.host(),
                OPERATION_NAMES.indexOf(acl.access().operation().name()),
                PERMISSIONS.indexOf(acl.permission().name()));
    }

    static Acl toAcl(Creation binding) {
        Access access = access(binding);
        String[] principal = binding.principal().split(":", 2);
        if (principal.length < 2) {
            throw invalid("a principal is User:NAME or User:*");
        }
        Acl.Permission permission = Acl.Permission.valueOf(
                definite(PERMISSIONS, binding.permissionType(), "the permission must be ALLOW or DENY"));
        boolean literal = binding.resourcePatternType() == LITERAL
                && access.name().length() > 1
                && access.name().endsWith(Acl.ANY);
        try {
            return new Acl(permission, principal[1], access, true, binding.host(), literal, principal[0]);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /** {@link #toAcl} outside a request: a binding without a counterpart throws {@link IllegalArgumentException}. */
    public static Acl translate(Creation binding) {
        try {
            return toAcl(binding);
        } catch (Refusal e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static boolean allows(Creation binding) {
        return binding.permissionType() == ALLOW;
    }

    private static Access access(Creation binding) {
        String name = binding.resourceName();
        int pattern = binding.resourcePatternType();
        ResourceType type = ResourceType.valueOf(
                definite(RESOURCES, binding.resourceType(), "the resource type must be neither ANY nor unknown"));
        Operation operation = Operation.valueOf(
                definite(OPERATION_NAMES, binding.operation(), "the operation must be neither ANY nor unknown"));
        if (type == ResourceType.CLUSTER) {
            if (pattern != LITERAL || !name.equals(CLUSTER_NAME)) {
                throw invalid("the cluster resource is the LITERAL name " + CLUSTER_NAME);
            }
            return Access.toCluster(operation);
        }
        if (pattern != LITERAL && pattern != PREFIXED) {
            throw invalid("the pattern type must be LITERAL or PREFIXED");
        }
        if (name.isEmpty()) {
            throw invalid("the resource's name is empty; the LITERAL name * stands for all");
        }
        return new Access(operation, type, pattern == PREFIXED ? name + Acl.ANY : name);
    }

    private static String definite(List<String> names, int id, String otherwise) {
        if (id <= ANY || id >= names.size()) {
            throw invalid(otherwise);
        }
        return names.get(id);
    }

    /** The name that every binding has that the filter matches; null if they may differ. */
    static @Nullable String exactName(Filter filter) {
        return filter.patternTypeFilter() == MATCH ? null : filter.resourceNameFilter();
    }

    /** Kafka's rules for a filter; refuses one with an unknown id. */
    static Predicate<Creation> matcher(Filter filter) {
        if (Stream.of(
                        name(RESOURCES, filter.resourceTypeFilter()),
                        name(PATTERNS, filter.patternTypeFilter()),
                        name(OPERATION_NAMES, filter.operation()),
                        name(PERMISSIONS, filter.permissionType()))
                .anyMatch("UNKNOWN"::equals)) {
            throw invalid("the filter has an unknown resource type, pattern type, operation or permission");
        }
        return binding -> matches(filter.resourceTypeFilter(), binding.resourceType())
                && matches(filter.operation(), binding.operation())
                && matches(filter.permissionType(), binding.permissionType())
                && matches(filter.principalFilter(), binding.principal())
                && matches(filter.hostFilter(), binding.host())
                && matchesPattern(filter, binding);
    }

    private static boolean matchesPattern(Filter filter, Creation binding) {
        String name = filter.resourceNameFilter();
        if (filter.patternTypeFilter() != MATCH) {
            return matches(filter.patternTypeFilter(), binding.resourcePatternType())
                    && matches(name, binding.resourceName());
        }
        return name == null
                || (binding.resourcePatternType() == PREFIXED
                        ? name.startsWith(binding.resourceName())
                        : name.equals(binding.resourceName())
                                || binding.resourceName().equals(Acl.ANY));
    }

    private static boolean matches(int filter, int id) {
        return filter == ANY || filter == id;
    }

    private static boolean matches(@Nullable String filter, String text) {
        return filter == null || filter.equals(text);
    }

    private static String name(List<String> names, int id) {
        return names.get(id >= 0 && id < names.size() ? id : 0);
    }

    private static Refusal invalid(String message) {
        return new Refusal(KafkaError.INVALID_REQUEST, message);
    }
}
