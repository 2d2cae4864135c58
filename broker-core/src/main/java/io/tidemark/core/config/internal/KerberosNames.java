package io.tidemark.core.config.internal;

import io.tidemark.model.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** The rules of {@code sasl.kerberos.principal.to.local.rules}, which mean what they do in Kafka. Immutable. */
public final class KerberosNames {
    private static final Pattern SEPARATOR = Pattern.compile("\\s*,\\s*(?=RULE:|DEFAULT|(?i:default)$)");
    private static final Pattern RULE = Pattern.compile("RULE:\\[(?<count>\\d):(?<format>[^]]*)]"
            + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?/?(?<case>[LU])?");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");
    private static final Pattern NAME = Pattern.compile("([^/@]+(?:/[^/@]+)?)@([^/@]+)");

    /** The JDK puts it for each byte that is not UTF-8, so different users would get one name. */
    private static final int UNDECODABLE = 0xFFFD;

    private final String text;
    private final List<Rule> rules = new ArrayList<>();

    @FunctionalInterface
    private interface Rule {
        /** @param parts the realm, and then the components */
        Optional<String> apply(List<String> parts, String defaultRealm);
    }

    /** Throws {@link IllegalArgumentException} for a wrong rule, also for one that Kafka notices only at a login. */
    public KerberosNames(String text) {
        this.text = text;
        for (String rule : SEPARATOR.split(text.isBlank() ? "DEFAULT" : text.trim(), -1)) {
            try {
                rules.add(rule.equalsIgnoreCase("DEFAULT") ? KerberosNames::firstComponent : parse(rule));
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                String problem = e instanceof PatternSyntaxException syntax ? syntax.getDescription() : e.getMessage();
                throw new IllegalArgumentException("rule " + (rules.size() + 1) + ": " + problem, e);
            }
        }
    }

    private static Optional<String> firstComponent(List<String> parts, String defaultRealm) {
        return parts.get(0).equals(defaultRealm) ? Optional.of(parts.get(1)) : Optional.empty();
    }

    private static Rule parse(String text) {
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new IllegalArgumentException("expected DEFAULT or RULE:[N:FORMAT](FILTER)s/PATTERN/REPLACEMENT/"
                    + ", and a comma between two rules");
        }
        int count = Integer.parseInt(rule.group("count"));
        String format = rule.group("format");
        if (!REFERENCE.matcher(format).results().allMatch(each -> each.group(1).matches("[0-" + count + "]"))) {
            throw new IllegalArgumentException("its format can refer only to $0 to $" + count);
        }
        Pattern filter = Pattern.compile(Objects.requireNonNullElse(rule.group("filter"), "(?s).*"));
        UnaryOperator<String> substitution = substitution(rule);
        UnaryOperator<String> letterCase = switch (Objects.requireNonNullElse(rule.group("case"), "")) {
            case "L" -> name -> name.toLowerCase(Locale.ROOT);
            case "U" -> name -> name.toUpperCase(Locale.ROOT);
            default -> UnaryOperator.identity();
        };
        return (parts, defaultRealm) -> parts.size() == count + 1
                ? Optional.of(fill(format, parts))
                        .filter(filter.asMatchPredicate())
                        .map(substitution)
                        .map(letterCase)
                : Optional.empty();
    }

    private static String fill(String format, List<String> parts) {
        return REFERENCE
                .matcher(format)
                .replaceAll(each -> Matcher.quoteReplacement(parts.get(Integer.parseInt(each.group(1)))));
    }

    private static UnaryOperator<String> substitution(Matcher rule) {
        if (rule.group("from") == null) {
            return UnaryOperator.identity();
        }
        Pattern from = Pattern.compile(rule.group("from"));
        String to = rule.group("to");
        // The empty alternative always matches, so this throws if the replacement names a group that is not there.
        var _ = Pattern.compile("|" + from.pattern()).matcher("").replaceFirst(to);
        return rule.group("all") == null
                ? name -> from.matcher(name).replaceFirst(to)
                : name -> from.matcher(name).replaceAll(to);
    }

    /**
     * What the first rule that applies makes of a name such as {@code app/host@REALM}.
     *
     * @throws IllegalArgumentException if that is no principal
     */
    public Principal principal(String kerberosName, String defaultRealm) {
        if (kerberosName.indexOf(UNDECODABLE) >= 0) {
            throw new IllegalArgumentException("it is not UTF-8");
        }
        Matcher name = NAME.matcher(kerberosName);
        if (!name.matches()) {
            throw new IllegalArgumentException("it is neither NAME@REALM nor NAME/HOST@REALM");
        }
        List<String> parts = List.of((name.group(2) + "/" + name.group(1)).split("/", -1));
        String result = rules.stream()
                .flatMap(rule -> rule.apply(parts, defaultRealm).stream())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("no rule of sasl.kerberos.principal.to.local.rules applies"));
        if (result.contains("/") || result.contains("@")) {
            throw new IllegalArgumentException("its rule leaves a / or an @ in the name");
        }
        return new Principal(result);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KerberosNames names && text.equals(names.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
