package io.tidemark.cli.console.web;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A request that has passed the {@link Guard}. A missing or malformed parameter is a usage error.
 *
 * @param path after the token, such as {@code topics}; empty for the first page
 * @param parameters of the query and of the form
 */
public record Request(Method method, String path, Map<String, String> parameters) {
    /** The methods that the console serves. */
    public enum Method {
        GET,
        POST
    }

    /** @param encoded as in a query or a form; of two parameters with one name the later counts */
    public static Request of(Method method, String path, String encoded) {
        Map<String, String> parameters = new LinkedHashMap<>();
        for (String pair : encoded.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                parameters.put(decode(parts[0]), decode(parts[1]));
            }
        }
        return new Request(method, path, parameters);
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, "a parameter is not URL-encoded: " + text);
        }
    }

    /** Empty if it is absent. */
    public String text(String name) {
        return parameters.getOrDefault(name, "");
    }

    public String required(String name) {
        if (text(name).isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, name + " is required");
        }
        return text(name);
    }

    /** As a checkbox sends it. */
    public boolean flag(String name) {
        return !text(name).isEmpty();
    }

    public long number(String name, long ifAbsent) {
        String text = text(name).strip();
        try {
            return text.isEmpty() ? ifAbsent : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new CommandFailure(ExitCode.USAGE, name + " must be a whole number, not " + text);
        }
    }

    /** The values with which a page fills these fields of its form again. */
    public Map<String, FieldValue> form(String... names) {
        Map<String, FieldValue> values = new HashMap<>();
        for (String name : names) {
            values.put(name, new FieldValue(text(name)));
        }
        return values;
    }

    /** To this same page. */
    public Link link() {
        return new Link(path, parameters);
    }
}
