package io.tidemark.groups.share;

/**
 * Records that a fetch gave to a member, from {@code first} to {@code last} inclusive.
 *
 * @param deliveries includes this one
 */
public record Acquired(long first, long last, int deliveries) {}
