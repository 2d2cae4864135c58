package io.tidemark.cli.console.web;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The address of a page. All pages lie directly below the token, so a relative address carries it. Users' text goes into parameters only:
 * in a path, a group named {@code ..} would lead elsewhere.
 */
public record Link(String path, Map<String, String> parameters, String fragment) {
    public Link(String path, Map<String, String> parameters) {
        this(path, parameters, "");
    }

    public static Link to(String path) {
        return new Link(path, Map.of());
    }

    /** A value whose text is empty removes the parameter. */
    public Link with(String name, Object value) {
        Map<String, String> changed = new LinkedHashMap<>(parameters);
        changed.put(name, value.toString());
        return new Link(path, changed, fragment);
    }

    public Link without(String name) {
        return with(name, "");
    }

    /** To the element with this id. */
    public Link at(String id) {
        return new Link(path, parameters, id);
    }

    @Override
    public String toString() {
        String query = parameters.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .map(each -> encode(each.getKey()) + "=" + encode(each.getValue()))
                .collect(Collectors.joining("&"));
        return "./" + path + (query.isEmpty() ? "" : "?" + query) + (fragment.isEmpty() ? "" : "#" + fragment);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
