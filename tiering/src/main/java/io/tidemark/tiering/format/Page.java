package io.tidemark.tiering.format;

import io.tidemark.tiering.store.StoreException;
import io.tidemark.wire.store.v1.PageObject;
import java.nio.ByteBuffer;
import java.util.List;

/** Parts that were moved out of a manifest to keep it small. */
public record Page(List<Extent> parts) {
    public Page {
        parts = List.copyOf(parts);
    }

    public ByteBuffer encode() {
        return Envelope.wrap(PageObject.newBuilder()
                .addAllParts(parts.stream().map(Extent::toEntry).toList())
                .build());
    }

    /** The manifest's entry for this page, which must have parts. */
    public Extent extent(DataName name) {
        ByteBuffer bytes = encode();
        return new Extent(
                name,
                parts.getLast().endOffset(),
                parts.stream().mapToLong(Extent::sizeBytes).sum(),
                bytes.remaining(),
                Envelope.storedCrc(bytes),
                parts.stream().map(Extent::times).reduce(Extent.Times::and).orElseThrow());
    }

    /** @throws StoreException DAMAGED unless the bytes are the page that the extent names */
    public static Page decode(Extent extent, ByteBuffer bytes) {
        return new Page(Extent.of(
                extent.name().toString(),
                Envelope.unwrap(extent, bytes, PageObject.parser()).getPartsList(),
                extent.endOffset()));
    }
}
