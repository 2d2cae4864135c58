package io.tidemark.cli.console.access;

import io.tidemark.model.internal.Hosts;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds addresses for the hosts of ACLs, because a policy decides about an address and not about a range. Pure. */
final class HostExamples {
    private HostExamples() {}

    /**
     * For each host, an address in it that lies in no narrower one. Left out are {@code *}, a host that no client can have, and a range that
     * narrower ones fill.
     */
    static SortedMap<String, String> of(Collection<String> hosts) {
        Map<String, String> bits = new HashMap<>();
        hosts.stream()
                .filter(Hosts::canMatch)
                .forEach(host ->
                        Hosts.rangeBits(host).or(() -> Hosts.bits(host)).ifPresent(fixed -> bits.put(host, fixed)));
        NavigableSet<String> named = new TreeSet<>(bits.values());
        SortedMap<String, String> examples = new TreeMap<>();
        bits.forEach((host, fixed) -> unnamedPart(fixed, named).ifPresent(part -> examples.put(host, first(part))));
        return examples;
    }

    private static Optional<String> unnamedPart(String range, NavigableSet<String> named) {
        String next = named.higher(range);
        if (next == null || !next.startsWith(range)) {
            return Optional.of(range);
        }
        return Stream.of(range + "0", range + "1")
                .filter(half -> !named.contains(half))
                .flatMap(half -> unnamedPart(half, named).stream())
                .findFirst();
    }

    /** @param range the family, 4 or 6, and then the fixed bits */
    private static String first(String range) {
        boolean isV4 = range.startsWith("4");
        int length = isV4 ? 32 : 128;
        int step = isV4 ? 8 : 16;
        String bits = range.substring(1) + "0".repeat(length);
        StringJoiner address = new StringJoiner(isV4 ? "." : ":");
        for (int at = 0; at < length; at += step) {
            address.add(Integer.toString(Integer.parseInt(bits, at, at + step, 2), isV4 ? 10 : 16));
        }
        return address.toString();
    }
}
