package io.tidemark.text;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of {@code key=value} lines that a person wrote, read by the rules of {@link Properties}, with line numbers and warnings.
 *
 * <p>Those rules make quotes and a trailing comment part of a value. They are removed only if the value is invalid with them, so a
 * file that worked keeps its meaning. No warning quotes a value.
 */
public final class PropertiesFile {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_KEYS = 1_000;
    private static final int LONGEST_MESSAGE = 500;
    private static final String QUOTES = "\"'`\u2018\u2019\u201c\u201d\u201e\u00ab\u00bb";
    private static final String INVISIBLE = "[\\s\\p{Z}\\p{Cf}]";
    private static final Pattern COMMENT = Pattern.compile("[ \t\f]*[#!]");
    private static final Pattern SETTING = Pattern.compile("\\s*\\w+(\\.\\w+|Dir|Port)[\\w.]*\\s*=");
    private static final Pattern LOST_BACKSLASH = Pattern.compile("\\\\(?!u\\p{XDigit}{4})\\w");
    private static final Pattern DRIVE = Pattern.compile("(^|,)\\s*[A-Za-z]:[\\\\/]");
    private static final Pattern SECRET = Pattern.compile("(?is)((password|secret|jaas\\.config)\\s*=).*");
    private static final Pattern JAAS_ENTRY = Pattern.compile("(?s)(\\w.*;)\\s*+(?:(?:#|//).*+)?");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    private final SortedMap<String, String> values = new TreeMap<>();
    private final SortedMap<String, Integer> lines = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final TextFile file;
    private final BiPredicate<String, String> isValid;

    private PropertiesFile(TextFile file, BiPredicate<String, String> isValid) {
        this.file = file;
        this.isValid = isValid;
    }

    /**
     * Reads a file of at most 1 MiB and 1,000 keys.
     *
     * @param isValid whether a key accepts a value exactly as it is written
     * @throws TextFile.MalformedException with the cause and the line
     */
    public static PropertiesFile read(Path path, BiPredicate<String, String> isValid) throws IOException {
        PropertiesFile read = new PropertiesFile(TextFile.read(path, MAX_BYTES), isValid);
        List<String> all = read.file.text().lines().toList();
        int next = 0;
        while (next < all.size()) {
            int first = next++;
            if (!COMMENT.matcher(all.get(first)).lookingAt()) {
                while (next < all.size()
                        && all.get(next - 1).replace("\\\\", "").endsWith("\\")) {
                    if (SETTING.matcher(all.get(next)).lookingAt()) {
                        read.warn(next, "the backslash at its end makes the next line part of this value");
                    }
                    next++;
                }
                read.add(first + 1, String.join("\n", all.subList(first, next)));
            }
        }
        return read;
    }

    /** The values by key; of a repeated key, the last. */
    public SortedMap<String, String> values() {
        return Collections.unmodifiableSortedMap(values);
    }

    /** The likely mistakes, each with its line. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** The line where a key's value was set; 0 if there is none. */
    public int line(String key) {
        return lines.getOrDefault(key, 0);
    }

    /** The message, fit for a log, after the line of the first key that it names in double quotes. */
    public String locate(String message) {
        int line = lines.keySet().stream()
                .filter(key -> message.contains('"' + key + '"'))
                .min(Comparator.comparingInt(key -> message.indexOf('"' + key + '"')))
                .map(this::line)
                .orElse(0);
        return printable(line == 0 ? message : "line " + line + ": " + message);
    }

    private void add(int line, String text) throws IOException {
        if (values.size() > MAX_KEYS) {
            throw new TextFile.MalformedException(
                    "line " + line + ": more than " + MAX_KEYS + " keys, so this is not a settings file");
        }
        Properties parsed = new Properties();
        try {
            parsed.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new TextFile.MalformedException(
                    "line " + line + ": \\u starts a Unicode escape; in a path, use / or double each backslash");
        }
        for (String writtenKey : parsed.stringPropertyNames()) {
            String key = writtenKey.replaceAll(INVISIBLE, "");
            String written = parsed.getProperty(writtenKey).trim();
            if (key.isEmpty() && written.isEmpty()) {
                continue;
            }
            String clean = clean(key, written);
            String name = "\"" + key + "\"";
            boolean isKept = !clean.equals(written) && isValid.test(key, written);
            if (isKept) {
                warn(line, "the value of " + name + " includes its " + extras(written) + "; remove what is not meant");
            }
            if (LOST_BACKSLASH.matcher(text.replace("\\\\", "")).find()) {
                warn(line, "a backslash starts an escape and is dropped; in a path, use /");
            } else if (DRIVE.matcher(clean).find()) {
                warn(line, name + " has a Windows drive letter, which is a relative path on other systems");
            }
            if (file.isGuessed() && written.chars().anyMatch(c -> c > 0x7f)) {
                warn(line, "the file is not UTF-8, so this value was read as Latin-1");
            }
            Integer earlier = lines.put(key, line);
            String value = isKept ? written : clean;
            String replaced = values.put(key, value);
            if (earlier != null) {
                String effect = Objects.equals(replaced, value) ? " repeats line " : " overrides the value in line ";
                warn(line, (value.isEmpty() ? "this key" : name) + effect + earlier);
            }
        }
    }

    private static String clean(String key, String value) {
        Matcher entry = JAAS_ENTRY.matcher(value);
        if (key.endsWith("jaas.config") && entry.matches()) {
            // Its quotes and its semicolon are syntax.
            return entry.group(1);
        }
        String bare = value.replaceFirst("(?s)(^#|\\s(#|//)).*", "").replaceFirst("^" + INVISIBLE + "+", "");
        int end = bare.length();
        while (end > 0 && bare.substring(end - 1, end).matches(INVISIBLE + "|[,;]")) {
            end--;
        }
        return bare.substring(0, end).replaceAll("(^|(?<=,)) ?[" + QUOTES + "]|[" + QUOTES + "](?=,|$)", "");
    }

    private static String extras(String value) {
        if (value.chars().anyMatch(c -> QUOTES.indexOf(c) >= 0)) {
            return "quotes";
        }
        return value.contains("#") || value.contains(" //")
                ? "comment"
                : "trailing punctuation or invisible characters";
    }

    private void warn(int line, String text) {
        warnings.add(printable("line " + line + ": " + text));
    }

    /** A lost line end can put a password into the value that an error quotes. */
    private static String printable(String message) {
        String text = SECRET.matcher(message).replaceFirst("$1...");
        if (text.length() > LONGEST_MESSAGE) {
            text = text.substring(0, LONGEST_MESSAGE / 2) + "..." + text.substring(text.length() - LONGEST_MESSAGE / 2);
        }
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }
}
