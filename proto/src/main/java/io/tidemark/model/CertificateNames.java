package io.tidemark.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Finds the principal in a certificate's subject: its common name, or what {@code ssl.principal.mapping.rules} make of the whole name
 * (KIP-371). Under any rules, a certificate is a broker's exactly if its one common name says so. Pure.
 *
 * @param rules in Kafka's syntax; empty for the common name
 */
public record CertificateNames(String rules) {
    private static final String UP_TO_SLASH = "((?:[^\\\\/]++|\\\\.)*+)/";
    private static final Pattern NEXT_RULE =
            Pattern.compile("[\\s,]*+(?:DEFAULT|RULE:" + UP_TO_SLASH + UP_TO_SLASH + "([LU]?))\\s*+(?:,[\\s,]*+|$)");
    private static final Pattern GROUP_REFERENCE = Pattern.compile("(?<!\\\\)\\$([1-9])");
    private static final Rule WHOLE_NAME = new Rule(Pattern.compile("(?s).+"), "$0", "");

    /** The principal is the common name. */
    public static final CertificateNames COMMON_NAME = new CertificateNames("");

    private record Rule(Pattern pattern, String replacement, String letterCase) {
        Optional<String> apply(String name) {
            Matcher matcher = pattern.matcher(name);
            if (!matcher.matches()) {
                return Optional.empty();
            }
            // As in Kafka, a reference to a group that the pattern lacks stands for itself.
            int groups = matcher.groupCount();
            String mapped = matcher.replaceAll(GROUP_REFERENCE
                    .matcher(replacement)
                    .replaceAll(found -> Integer.parseInt(found.group(1)) > groups ? "\\\\$0" : "$0"));
            return Optional.of(
                    switch (letterCase) {
                        case "L" -> mapped.toLowerCase(Locale.ROOT);
                        case "U" -> mapped.toUpperCase(Locale.ROOT);
                        default -> mapped;
                    });
        }
    }

    /** Throws {@link IllegalArgumentException} that names the first rule that is malformed. */
    public CertificateNames {
        rules = rules.strip();
        var _ = parse(rules);
    }

    private static List<Rule> parse(String text) {
        List<Rule> parsed = new ArrayList<>();
        Matcher next = NEXT_RULE.matcher(text);
        for (int at = 0; at < text.length(); at = next.end()) {
            String which = "rule " + (parsed.size() + 1);
            if (!next.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException(
                        which + " is neither DEFAULT nor RULE:PATTERN/REPLACEMENT/ with an optional L or U");
            }
            try {
                parsed.add(
                        next.group(1) == null
                                ? WHOLE_NAME
                                : new Rule(Pattern.compile(next.group(1)), next.group(2), next.group(3)));
            } catch (PatternSyntaxException e) {
                throw new IllegalArgumentException(which + " has an invalid pattern: " + e.getDescription(), e);
            }
        }
        return parsed;
    }

    /** Throws {@link IllegalArgumentException} with a reason that can be shown to the certificate's holder. */
    public Principal principalOf(X500Principal subject) {
        Optional<String> commonName = commonName(subject);
        if (rules.isEmpty() || commonName.filter(Principal::isOfBroker).isPresent()) {
            return new Principal(
                    commonName.orElseThrow(() -> new IllegalArgumentException("it must have exactly one common name")));
        }
        Principal mapped = new Principal(parse(rules).stream()
                .flatMap(rule -> rule.apply(subject.getName()).stream())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        subject.getName().isEmpty()
                                ? "its subject is empty, and its alternative names give no principal"
                                : "no rule of ssl.principal.mapping.rules matches it")));
        if (mapped.isBroker()) {
            throw new IllegalArgumentException(
                    "ssl.principal.mapping.rules make " + mapped + " of it, which is reserved for a broker");
        }
        return mapped;
    }

    private static Optional<String> commonName(X500Principal subject) {
        try {
            List<Rdn> names = new LdapName(subject.getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equals("CN"))
                            .toList();
            return names.size() == 1
                            && names.getFirst().size() == 1
                            && names.getFirst().getValue() instanceof String name
                    ? Optional.of(name)
                    : Optional.empty();
        } catch (InvalidNameException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
