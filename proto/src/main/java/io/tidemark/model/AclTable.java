package io.tidemark.model;

import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/** What some entries say about each resource, whatever their principals and hosts. It is only read once it is filled. */
final class AclTable {
    private static final Operation[] ALL_OPERATIONS = Operation.values();

    private final Map<ResourceType, Map<String, Rights>> names = new EnumMap<>(ResourceType.class);
    private final Map<ResourceType, PrefixMap<Rights>> prefixes = new EnumMap<>(ResourceType.class);
    private boolean allowsAnything;
    private boolean allowsBroadly;
    private boolean describesAllTopics;

    /** What entries say about one resource, with a bit for each operation. */
    static final class Rights {
        private int allowed;
        private int allowedStrictly;
        private int denied;

        private void add(Acl acl) {
            int covered = 0;
            for (Operation operation : ALL_OPERATIONS) {
                covered |= acl.covers(operation) ? bit(operation) : 0;
            }
            if (acl.permission() == Acl.Permission.DENY) {
                denied |= covered;
            } else {
                allowed |= covered;
                allowedStrictly |= acl.strict() ? covered : 0;
            }
        }

        private void add(Rights other) {
            allowed |= other.allowed;
            allowedStrictly |= other.allowedStrictly;
            denied |= other.denied;
        }

        /** Whether there is no entry at all: each one covers its own operation. */
        boolean isEmpty() {
            return (allowed | denied) == 0;
        }

        boolean allows(Operation operation) {
            return (allowed & bit(operation)) != 0;
        }

        boolean allowsStrictly(Operation operation) {
            return (allowedStrictly & bit(operation)) != 0;
        }

        boolean denies(Operation operation) {
            return (denied & bit(operation)) != 0;
        }

        @SuppressWarnings("EnumOrdinal") // The bits never leave this class.
        private static int bit(Operation operation) {
            return 1 << operation.ordinal();
        }
    }

    void add(Acl acl) {
        ResourceType type = acl.access().type();
        String name = acl.access().name();
        Rights rights = acl.isPrefix()
                ? prefixes.computeIfAbsent(type, _ -> new PrefixMap<>())
                        .getOrCreate(name.substring(0, name.length() - 1), Rights::new)
                : names.computeIfAbsent(type, _ -> new HashMap<>()).computeIfAbsent(name, _ -> new Rights());
        rights.add(acl);
        if (acl.permission() == Acl.Permission.ALLOW) {
            allowsAnything = true;
            allowsBroadly |= !acl.strict();
            describesAllTopics |= !acl.strict() && type == ResourceType.CLUSTER;
        }
    }

    boolean allowsAnything() {
        return allowsAnything;
    }

    /** Whether an entry allows and is not strict. */
    boolean allowsBroadly() {
        return allowsBroadly;
    }

    /** Whether such an entry is on the cluster, whose descriptions name all topics, but no groups or transactional ids. */
    boolean describesAllTopics() {
        return describesAllTopics;
    }

    /** Adds what is said about one resource or, with {@code isPrefix}, about all whose names begin so. */
    void collect(ResourceType type, String name, boolean isPrefix, Rights sum) {
        Rights exact = isPrefix ? null : names.getOrDefault(type, Map.of()).get(name);
        if (exact != null) {
            sum.add(exact);
        }
        PrefixMap<Rights> ofType = prefixes.get(type);
        if (ofType != null) {
            ofType.forEachPrefixOf(name, sum::add);
        }
    }

    /** Whether the operation is allowed on a name or prefix that passes the test, which is also told whether it is a prefix. */
    boolean allowsOnAny(ResourceType type, Operation operation, BiPredicate<String, Boolean> test) {
        PrefixMap<Rights> ofType = prefixes.get(type);
        return (ofType != null && allowsOnAny(ofType.byPrefix(), true, operation, test))
                || allowsOnAny(names.getOrDefault(type, Map.of()), false, operation, test);
    }

    private static boolean allowsOnAny(
            Map<String, Rights> all, boolean isPrefix, Operation operation, BiPredicate<String, Boolean> test) {
        return all.entrySet().stream()
                .anyMatch(each -> each.getValue().allows(operation) && test.test(each.getKey(), isPrefix));
    }
}
