package io.tidemark.cli.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;

/** The bytes of one message. Unlike DynamicMessage, it takes unknown fields as they are. */
final class WireOutput {
    private static final int BUFFER_BYTES = 32;

    private final ByteString.Output bytes = ByteString.newOutput(BUFFER_BYTES);
    private final CodedOutputStream output = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);

    /** @param value a ByteString, or the Long that the field's wire type carries */
    void write(FieldDescriptor field, Object value) throws IOException {
        output.writeTag(field.getNumber(), field.getLiteType().getWireType());
        writeWithoutTag(field, value);
    }

    void writeAll(FieldDescriptor field, List<Object> values) throws IOException {
        if (field.isPacked() && !values.isEmpty()) {
            WireOutput packed = new WireOutput();
            for (Object value : values) {
                packed.writeWithoutTag(field, value);
            }
            output.writeBytes(field.getNumber(), packed.finish());
        } else {
            for (Object value : values) {
                write(field, value);
            }
        }
    }

    ByteString finish() throws IOException {
        output.flush();
        return bytes.toByteString();
    }

    private void writeWithoutTag(FieldDescriptor field, Object value) throws IOException {
        switch (field.getLiteType().getWireType()) {
            case WireFormat.WIRETYPE_VARINT -> output.writeUInt64NoTag((Long) value);
            case WireFormat.WIRETYPE_FIXED32 -> output.writeFixed32NoTag(((Long) value).intValue());
            case WireFormat.WIRETYPE_FIXED64 -> output.writeFixed64NoTag((Long) value);
            case WireFormat.WIRETYPE_START_GROUP -> {
                output.writeRawBytes((ByteString) value);
                output.writeTag(field.getNumber(), WireFormat.WIRETYPE_END_GROUP);
            }
            default -> output.writeBytesNoTag((ByteString) value);
        }
    }
}
