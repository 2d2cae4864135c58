package io.tidemark.model;

import io.tidemark.model.internal.Hosts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Entries by principal and host. Immutable. */
final class AclIndex {
    private final Map<String, Map<String, AclTable>> byHost = new HashMap<>();
    private final Map<String, PrefixMap<AclTable>> byRange = new HashMap<>();

    AclIndex(List<Acl> acls) {
        for (Acl acl : acls) {
            if (acl.principalType().equals(Acl.USER)) {
                tableOf(acl).add(acl);
            }
        }
    }

    private AclTable tableOf(Acl acl) {
        Optional<String> range = acl.host().equals(Acl.ANY) ? Optional.empty() : Hosts.rangeBits(acl.host());
        return range.isPresent()
                ? byRange.computeIfAbsent(acl.principal(), _ -> new PrefixMap<>())
                        .getOrCreate(range.get(), AclTable::new)
                : byHost.computeIfAbsent(acl.principal(), _ -> new HashMap<>())
                        .computeIfAbsent(acl.host(), _ -> new AclTable());
    }

    /** The tables that hold exactly the entries that apply to the principal at that host. */
    List<AclTable> of(Principal principal, String host) {
        List<AclTable> tables = new ArrayList<>(4);
        collect(principal.name(), host, tables);
        collect(Acl.ANY, host, tables);
        return tables;
    }

    /** Whether an entry of the principal, or of all principals, names a host. */
    boolean namesHost(Principal principal) {
        return Stream.of(principal.name(), Acl.ANY)
                .anyMatch(name -> byRange.containsKey(name)
                        || byHost.getOrDefault(name, Map.of()).keySet().stream()
                                .anyMatch(host -> !host.equals(Acl.ANY)));
    }

    private void collect(String principal, String host, List<AclTable> tables) {
        Map<String, AclTable> hosts = byHost.getOrDefault(principal, Map.of());
        Optional.ofNullable(hosts.get(Acl.ANY)).ifPresent(tables::add);
        Optional.ofNullable(hosts.get(host)).ifPresent(tables::add);
        PrefixMap<AclTable> ranges = byRange.get(principal);
        if (ranges != null) {
            Hosts.bits(host).ifPresent(bits -> ranges.forEachPrefixOf(bits, tables::add));
        }
    }
}
