package io.tidemark.chaos.model;

/** The connections to brokers that the proxies have carried, by their first byte: {@code connections.json}. */
public record Connections(long tls, long plaintext) {
    public static final Connections NONE = new Connections(0, 0);

    /** The type of TLS's first record. HTTP/2 begins with a P, and Kafka's protocol with the top byte of a small size. */
    private static final int HANDSHAKE = 22;

    /** One connection. */
    public static Connections beginningWith(int firstByte) {
        return firstByte == HANDSHAKE ? new Connections(1, 0) : new Connections(0, 1);
    }

    public Connections plus(Connections other) {
        return new Connections(tls + other.tls, plaintext + other.plaintext);
    }
}
