package io.tidemark.cli.console.access;

import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Who may read one topic. It only chooses whom to ask about: each verdict is that of {@link AclPolicy}, as in a broker. Immutable. */
final class Readers {
    private final AclPolicy policy;
    private final Access read;

    /** The entries that allow or deny the reading, by their principal, which may be {@link Acl#ANY}. */
    private final Map<String, List<Acl>> entries;

    /** Stands for all whom nothing names. */
    private final Principal stranger;

    /**
     * @param hosts where the verdict is not the same everywhere, that of each named host; the narrowest that holds a client counts
     * @param isAllowed at every other host
     */
    record Verdict(SortedMap<String, Boolean> hosts, boolean isAllowed, boolean isExempt, List<Acl> acls) {}

    Readers(AclPolicy policy, String topic) {
        this.policy = policy;
        this.read = Access.toTopic(Access.Operation.READ, topic);
        Set<String> named = policy.acls().stream().map(Acl::principal).collect(Collectors.toSet());
        this.stranger = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> new Principal("other-" + number))
                .filter(each -> !named.contains(each.name()) && !policy.isExempt(each))
                .findFirst()
                .orElseThrow();
        this.entries =
                policy.acls().stream().filter(this::isAboutReading).collect(Collectors.groupingBy(Acl::principal));
    }

    /** Whether the entry alone would let a client read, if it allowed everybody. */
    private boolean isAboutReading(Acl acl) {
        Acl opened =
                new Acl(Acl.Permission.ALLOW, Acl.ANY, acl.access(), true, Acl.ANY, acl.literal(), acl.principalType());
        return new AclPolicy(true, List.of(), List.of(opened))
                .objection(stranger, "", read)
                .isEmpty();
    }

    String topic() {
        return read.name();
    }

    AclPolicy policy() {
        return policy;
    }

    /** Those whose verdict may differ from {@link #ofOthers}, by name. */
    List<Principal> named() {
        Stream<Principal> listed =
                entries.keySet().stream().filter(name -> !name.equals(Acl.ANY)).map(Principal::new);
        return Stream.concat(policy.superUsers().stream(), listed)
                .distinct()
                .sorted(Comparator.comparing(Principal::name))
                .toList();
    }

    Verdict ofOthers() {
        return of(stranger);
    }

    /** As if the ACLs were enforced. */
    Verdict of(Principal principal) {
        SortedMap<String, Boolean> hosts = new TreeMap<>();
        if (policy.isExempt(principal)) {
            return new Verdict(hosts, true, true, List.of());
        }
        List<Acl> acls = Stream.of(principal.name(), Acl.ANY)
                .flatMap(name -> entries.getOrDefault(name, List.of()).stream())
                .sorted(Comparator.comparing(Acl::permission).reversed())
                .toList();
        HostExamples.of(acls.stream().map(Acl::host).toList())
                .forEach((host, address) -> hosts.put(host, allows(principal, address)));
        boolean isAllowed = allows(principal, "");
        if (!hosts.containsValue(!isAllowed)) {
            hosts.clear();
        }
        return new Verdict(hosts, isAllowed, false, acls);
    }

    private boolean allows(Principal principal, String address) {
        return policy.objection(principal, address, read).isEmpty();
    }
}
