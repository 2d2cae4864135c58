package io.tidemark.model;

/** The two versions of KIP-890. */
public enum TxnProtocol {
    /** The client adds each partition before it writes there, and keeps its epoch from one transaction to the next. */
    V1,
    /** A partition's leader adds it at the first write, and the end of each transaction raises the epoch. */
    V2
}
