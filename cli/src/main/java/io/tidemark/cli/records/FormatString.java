package io.tidemark.cli.records;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A format in kcat's syntax: placeholders such as {@code %k} between literal text, which may have {@code %%}, {@code \n}, {@code \t},
 * {@code \r}, {@code \\} and {@code \xNN}.
 *
 * @param fields the letter of each placeholder
 * @param literals the bytes before each placeholder, and those after the last
 */
record FormatString(String fields, List<byte[]> literals) {
    private static final Pattern TOKEN = Pattern.compile("(?s)\\\\x\\p{XDigit}{2}|[\\\\%].?|[^\\\\%]+");

    /** @throws IllegalArgumentException that names what is neither an escape nor one of the {@code letters} */
    static FormatString parse(String text, String letters) {
        StringBuilder fields = new StringBuilder();
        List<byte[]> literals = new ArrayList<>();
        ByteArrayOutputStream literal = new ByteArrayOutputStream();
        for (Matcher tokens = TOKEN.matcher(text); tokens.find(); ) {
            String token = tokens.group();
            if (token.length() == 2 && token.charAt(0) == '%' && letters.contains(token.substring(1))) {
                fields.append(token.charAt(1));
                literals.add(literal.toByteArray());
                literal.reset();
            } else {
                literal.writeBytes(bytes(token));
            }
        }
        literals.add(literal.toByteArray());
        return new FormatString(fields.toString(), literals);
    }

    /** The format that {@code -K} stands for. */
    static String keyAndValue(String delimiter) {
        String literal = delimiter.replace("%", "%%");
        if (parse(literal, "").literals().getFirst().length == 0) {
            throw new IllegalArgumentException("the delimiter must not be empty");
        }
        return "%k" + literal + "%v\\n";
    }

    private static byte[] bytes(String token) {
        return switch (token) {
            case "%%" -> new byte[] {'%'};
            case "\\n" -> new byte[] {'\n'};
            case "\\t" -> new byte[] {'\t'};
            case "\\r" -> new byte[] {'\r'};
            case "\\\\" -> new byte[] {'\\'};
            default -> {
                if (token.startsWith("\\x") && token.length() > 2) {
                    yield HexFormat.of().parseHex(token.substring(2));
                } else if (token.startsWith("%") || token.startsWith("\\")) {
                    throw new IllegalArgumentException(token + " is not a valid format placeholder");
                }
                yield Bytes.ofArgument(token);
            }
        };
    }
}
