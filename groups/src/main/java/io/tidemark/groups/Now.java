package io.tidemark.groups;

import java.util.function.Supplier;

/**
 * The time and randomness of one decision.
 *
 * @param monotonicMs for deadlines; never stored
 * @param wallMs since 1970, for retention
 * @param memberIds gives a string of at most 64 characters that it has never given before, such as a UUID
 */
public record Now(long monotonicMs, long wallMs, Supplier<String> memberIds) {}
