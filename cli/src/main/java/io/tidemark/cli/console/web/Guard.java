package io.tidemark.cli.console.web;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides who is served. The token keeps out the machine's other users, the Host check a site whose name resolves to loopback, and the
 * Origin check another site's forms. The token is the start of each path and no cookie, because a browser sends cookies to every port of a
 * host. Pure.
 */
record Guard(int port, String token) {
    private static final int DEFAULT_PORT = 80;

    /** Each path starts with it. */
    String prefix() {
        return "/" + token + "/";
    }

    String url() {
        return "http://127.0.0.1:" + port + prefix();
    }

    /**
     * Why a request is refused, if it is.
     *
     * @param hosts its Host headers
     * @param origins its Origin headers
     */
    Optional<String> refusal(String path, List<String> hosts, List<String> origins) {
        String host = hosts.size() == 1 ? hosts.getFirst().toLowerCase(Locale.ROOT) : "";
        String suffix = port == DEFAULT_PORT ? "" : ":" + port;
        if (!host.equals("127.0.0.1" + suffix) && !host.equals("localhost" + suffix)) {
            return Optional.of("the Host header must be 127.0.0.1" + suffix + " or localhost" + suffix
                    + "; a tunnel must use the same port at both ends");
        }
        if (!origins.stream().allMatch(("http://" + host)::equals)) {
            return Optional.of("the request comes from another site");
        }
        String start = path.substring(0, Math.min(path.length(), prefix().length()));
        return MessageDigest.isEqual(bytes(prefix()), bytes(start))
                ? Optional.empty()
                : Optional.of("the token is missing or wrong; open the whole address that tidemark console printed");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
