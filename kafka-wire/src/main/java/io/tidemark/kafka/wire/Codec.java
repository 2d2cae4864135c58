package io.tidemark.kafka.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * An API made of two functions for the fields of its messages. Headers, framing and the last tagged fields are handled here.
 *
 * @param firstFlexibleVersion from this version on, lengths are varints and structures end with tagged fields (KIP-482)
 */
public record Codec<Q, R>(
        int key,
        String name,
        int minVersion,
        int maxVersion,
        int firstFlexibleVersion,
        Function<WireReader, Q> reader,
        BiConsumer<R, WireWriter> writer,
        Optional<ClientCodec<Q, R>> client)
        implements Api<Q, R> {
    /** The {@code firstFlexibleVersion} of an API that has none. */
    public static final int NEVER_FLEXIBLE = Integer.MAX_VALUE;

    private static final int PRODUCE = 0;
    static final int API_VERSIONS = 18;

    /** Without a client's side. */
    public Codec(
            int key,
            String name,
            int minVersion,
            int maxVersion,
            int firstFlexibleVersion,
            Function<WireReader, Q> reader,
            BiConsumer<R, WireWriter> writer) {
        this(key, name, minVersion, maxVersion, firstFlexibleVersion, reader, writer, Optional.empty());
    }

    /** The same API with a client's side. */
    public Codec<Q, R> withClient(BiConsumer<Q, WireWriter> requestWriter, Function<WireReader, R> responseReader) {
        return new Codec<>(
                key,
                name,
                minVersion,
                maxVersion,
                firstFlexibleVersion,
                reader,
                writer,
                Optional.of(new ClientCodec<>(this, requestWriter, responseReader)));
    }

    /** librdkafka stops compressing unless Produce is advertised from version 0 (KAFKA-18659). */
    @Override
    public int minAdvertisedVersion() {
        return key == PRODUCE ? 0 : minVersion;
    }

    /** Ignores bytes after the request, as Kafka does. */
    @Override
    public Q readRequest(ByteBuffer frame, int version) {
        if (version < minVersion || version > maxVersion) {
            throw new MalformedRequestException(unsupported(version));
        }
        WireReader in = new WireReader(frame, version, version >= firstFlexibleVersion);
        in.skipTags(); // The header's.
        Q request = reader.apply(in);
        in.skipTags();
        return request;
    }

    @Override
    public List<ByteBuffer> writeResponse(int correlationId, int version, int throttleTimeMs, R response) {
        requireVersion(version);
        WireWriter out = new WireWriter(version, version >= firstFlexibleVersion, throttleTimeMs);
        out.int32(0).int32(correlationId);
        // A client reads the header of ApiVersions before it knows which versions the broker has.
        if (key != API_VERSIONS) {
            out.endStruct();
        }
        List<ByteBuffer> pieces = out.struct(response, writer).finish();
        pieces.getFirst().putInt(0, out.size() - Integer.BYTES);
        return pieces;
    }

    @Override
    public String toString() {
        return name;
    }

    void requireVersion(int version) {
        if (version < minVersion || version > maxVersion) {
            throw new IllegalArgumentException(unsupported(version));
        }
    }

    private String unsupported(int version) {
        return name + " version " + version + " is not supported, only " + minVersion + " to " + maxVersion;
    }
}
