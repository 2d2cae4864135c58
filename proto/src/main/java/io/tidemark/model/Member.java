package io.tidemark.model;

/**
 * An ISR member, or a member of the eligible set: a broker in one incarnation (I11).
 *
 * <p>The entry is <em>valid</em> while the broker's recorded incarnation equals {@code incarnation}, otherwise
 * <em>void</em>: it then cannot be elected, but stays on record.
 */
public record Member(int brokerId, long incarnation) {
    @Override
    public String toString() {
        return brokerId + "#" + incarnation;
    }
}
