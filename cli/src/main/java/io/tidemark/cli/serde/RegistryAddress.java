package io.tidemark.cli.serde;

import java.net.URI;
import java.net.URISyntaxException;

/** The rules for a registry's URL. */
public final class RegistryAddress {
    private static final int MAX_PORT = 65_535;
    private static final String RULE =
            "must be one URL such as https://host:8081/path, without a user, password or query";

    private RegistryAddress() {}

    /**
     * Returns the URL without a slash at its end.
     *
     * @throws IllegalArgumentException whose message does not quote the text, which may hold a password
     */
    public static URI parse(String text) {
        try {
            URI url = new URI(text.replaceFirst("/+$", ""));
            if (text.matches("https?://[^@?#,]+") && url.getHost() != null && url.getPort() <= MAX_PORT) {
                return url;
            }
        } catch (URISyntaxException e) {
            // Its message quotes the text.
        }
        throw new IllegalArgumentException(RULE);
    }

    /** False if either is not valid. */
    public static boolean isSame(String one, String other) {
        try {
            return parse(one).equals(parse(other));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether credentials cannot be read on their way. */
    static boolean isConfidential(URI url) {
        return url.getScheme().equals("https") || url.getHost().matches("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    }
}
