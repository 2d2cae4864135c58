package io.tidemark.server.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;

/**
 * What parsing a request would cost, found without parsing it. Two bytes on the wire can be an entry of a list, which becomes several
 * objects, so a message's size does not bound its memory.
 */
final class RequestShape {
    /** Small, because batches are skipped and not read. */
    private static final int BUFFER_BYTES = 128;

    private final CodedInputStream input;
    private final int maxEntries;
    private int entries;
    private long payloadBytes;

    private RequestShape(InputStream message, int maxEntries) {
        this.input = CodedInputStream.newInstance(message, BUFFER_BYTES);
        this.maxEntries = maxEntries;
    }

    /** Reads the message to its end, or until it has more than {@code maxEntries}; throws if it is malformed. */
    static RequestShape of(InputStream message, Descriptor type, int maxEntries) throws IOException {
        RequestShape shape = new RequestShape(message, maxEntries);
        shape.scan(type);
        return shape;
    }

    /** Elements of lists and maps at any depth, and unknown fields, which the parser keeps too. */
    int entries() {
        return entries;
    }

    /** Bytes in fields of type {@code bytes}: batches, keys and values. */
    long payloadBytes() {
        return payloadBytes;
    }

    private void scan(Descriptor type) throws IOException {
        while (entries <= maxEntries && !input.isAtEnd()) {
            int tag = input.readTag();
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean known = field != null && wireType == field.getLiteType().getWireType();
            if (!known || field.isRepeated()) {
                entries++;
            }
            if (known && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = input.pushLimit(input.readRawVarint32());
                scan(field.getMessageType());
                input.popLimit(outer);
            } else if (known && field.getType() == FieldDescriptor.Type.BYTES) {
                int length = input.readRawVarint32();
                input.skipRawBytes(length);
                payloadBytes += length;
            } else if (wireType != WireFormat.WIRETYPE_START_GROUP && wireType != WireFormat.WIRETYPE_END_GROUP) {
                // Skipping a group would leave its fields uncounted.
                input.skipField(tag);
            }
        }
    }
}
