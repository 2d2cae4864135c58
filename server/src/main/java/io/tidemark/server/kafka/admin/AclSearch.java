package io.tidemark.server.kafka.admin;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.CreateAclsMessages.Creation;
import io.tidemark.kafka.wire.messages.DeleteAclsMessages.Filter;
import io.tidemark.model.Acl;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds what the filters of one request match. A filter is compared only with the ACLs of the name, principal and host that it gives. */
final class AclSearch {
    /** Bounds the work of one request. */
    static final int MAX_COMPARISONS = 2_000_000;

    /** Bounds its response, since each filter may list every ACL. */
    static final int MAX_MATCHES = 200_000;

    private final List<Entry> entries;
    /** By the parts that a filter gives, and then by their values. */
    private final Map<List<Boolean>, Map<Key, List<Entry>>> indexes = new HashMap<>();

    private long comparisons;
    private long matches;

    private record Entry(Acl acl, Creation binding) {}

    /** Null stands for any. */
    private record Key(
            @Nullable String name,
            @Nullable String principal,
            @Nullable String host) {
        List<Boolean> parts() {
            return List.of(name != null, principal != null, host != null);
        }

        Key samePartsOf(Entry entry) {
            return new Key(
                    name == null ? null : entry.binding().resourceName(),
                    principal == null ? null : entry.binding().principal(),
                    host == null ? null : entry.binding().host());
        }
    }

    AclSearch(List<Acl> acls) {
        entries = acls.stream()
                .map(acl -> new Entry(acl, AclBindings.toBinding(acl)))
                .toList();
    }

    /** Refuses a malformed filter, and each one beyond the bounds. */
    List<Acl> matching(Filter filter) {
        Predicate<Creation> matcher = AclBindings.matcher(filter);
        Key key = new Key(AclBindings.exactName(filter), filter.principalFilter(), filter.hostFilter());
        List<Entry> candidates = indexes.computeIfAbsent(
                        key.parts(), _ -> entries.stream().collect(Collectors.groupingBy(key::samePartsOf)))
                .getOrDefault(key, List.of());
        comparisons += candidates.size();
        requireWithinBounds();
        List<Acl> found = candidates.stream()
                .filter(entry -> matcher.test(entry.binding()))
                .map(Entry::acl)
                .toList();
        matches += found.size();
        requireWithinBounds();
        return found;
    }

    private void requireWithinBounds() {
        if (comparisons > MAX_COMPARISONS || matches > MAX_MATCHES) {
            throw new Refusal(
                    KafkaError.POLICY_VIOLATION,
                    "the filters before this one cover too many ACLs; send it in another request");
        }
    }
}
