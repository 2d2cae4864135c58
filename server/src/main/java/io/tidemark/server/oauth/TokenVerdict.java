package io.tidemark.server.oauth;

import io.tidemark.model.Principal;

/** What a broker makes of a bearer token. A reason is meant for the client and for the log, and never holds the token. */
public sealed interface TokenVerdict {
    /**
     * The token is valid.
     *
     * @param principal never a broker's
     * @param expiresMs the Unix time that the token names
     * @param refusedFromMs that time plus the tolerance for clocks
     */
    record Accepted(Principal principal, long expiresMs, long refusedFromMs) implements TokenVerdict {}

    /** The token is not valid. */
    record Refused(String reason) implements TokenVerdict {}

    /** The token may be valid, but its key cannot be fetched: the client should try again. */
    record Undecided(String reason) implements TokenVerdict {}
}
