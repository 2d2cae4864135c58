package io.tidemark.model;

/** The elections that an operator may ask for. */
public enum ElectionType {
    /** The first replica leads, if it is in sync. */
    PREFERRED,
    /** Where nobody leads, the live replica with the longest log does. Acknowledged records may be lost (I14). */
    UNCLEAN
}
