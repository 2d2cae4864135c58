package io.tidemark.cli.console.change;

import io.tidemark.text.internal.Escapes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A command with its arguments and options. Users' text stays one word, and never becomes an option or the name of a file of arguments. */
public record Invocation(List<String> command, List<String> arguments, List<String> options) {
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w./-][\\w.,:/=+@-]*");

    /** @param command such as {@code topic}, {@code create} */
    public static Invocation of(String... command) {
        return new Invocation(List.of(command), List.of(), List.of());
    }

    public Invocation argument(String value) {
        return new Invocation(command, plus(arguments, value), options);
    }

    public Invocation flag(String name) {
        return new Invocation(command, arguments, plus(options, name));
    }

    public Invocation option(String name, Object value) {
        return flag(name + "=" + value);
    }

    /** Leaves the option to its default if the field of a form was left blank. */
    public Invocation optionIfGiven(String name, String value) {
        return value.isBlank() ? this : option(name, value.strip());
    }

    private static List<String> plus(List<String> words, String word) {
        return Stream.concat(words.stream(), Stream.of(word)).toList();
    }

    /** What follows {@code tidemark}. */
    List<String> words() {
        // picocli reads @FILE as a file of arguments, and @@TEXT as @TEXT.
        List<String> literal = arguments.stream()
                .map(each -> each.length() > 1 && each.startsWith("@") ? "@" + each : each)
                .toList();
        List<String> words = new ArrayList<>(command);
        if (arguments.stream().anyMatch(each -> each.startsWith("-"))) {
            words.addAll(options);
            words.add("--");
            words.addAll(literal);
        } else {
            words.addAll(literal);
            words.addAll(options);
        }
        return words;
    }

    /** As it is typed into a shell. */
    String line() {
        return "tidemark " + joined(words());
    }

    static String joined(List<String> words) {
        return words.stream().map(Invocation::quoted).collect(Collectors.joining(" "));
    }

    /** A page writes invisible characters out, so only their bytes in {@code $'...'} survive being copied from it. */
    private static String quoted(String word) {
        if (NEEDS_NO_QUOTES.matcher(word).matches()) {
            return word;
        }
        return Escapes.visible(word).equals(word)
                ? Escapes.shellWord(word)
                : word.codePoints().mapToObj(Invocation::escaped).collect(Collectors.joining("", "$'", "'"));
    }

    private static String escaped(int character) {
        String text = Character.toString(character);
        if (character >= ' ' && character <= '~' && "'\\!".indexOf(character) < 0) {
            return text;
        }
        return character == '\n'
                ? "\\n"
                : HexFormat.of().withPrefix("\\x").formatHex(text.getBytes(StandardCharsets.UTF_8));
    }
}
