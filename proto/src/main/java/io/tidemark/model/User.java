package io.tidemark.model;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A SASL user as listings show it, without secrets.
 *
 * @param iterations of each credential that the user has, in the order of the mechanisms
 */
public record User(Principal name, Map<ScramMechanism, Integer> iterations) {
    /** Of a cluster, from storage format 3 on; 1,000 before. */
    public static final int MAX_USERS = 20_000;

    public User {
        iterations = Collections.unmodifiableMap(new TreeMap<>(iterations));
    }
}
