package io.tidemark.cli.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.Walk;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One level of a message's bytes, split by field. The parts share the message's memory. */
final class WireFields {
    /** Bounds the parts that are held at once. */
    private static final int STEPS_PER_PART = 25;

    private final Map<FieldDescriptor, List<ByteString>> parts = new HashMap<>();
    private final Map<OneofDescriptor, FieldDescriptor> chosen = new HashMap<>();
    private final List<ByteString> unknown = new ArrayList<>();
    private final Walk walk;

    /** @param pieces the occurrences of one message, which Protobuf merges */
    WireFields(Descriptor type, List<ByteString> pieces, Walk walk) throws SchemaException {
        this.walk = walk;
        for (ByteString piece : pieces) {
            split(type, piece);
        }
    }

    /** Each occurrence without its tag and length. That of a packed field holds any number of values. */
    List<ByteString> of(FieldDescriptor field) {
        return parts.getOrDefault(field, List.of());
    }

    /** With their tags. */
    ByteString unknown() {
        return ByteString.copyFrom(unknown);
    }

    private void split(Descriptor type, ByteString bytes) throws SchemaException {
        CodedInputStream input = bytes.newCodedInput();
        while (input.getTotalBytesRead() < bytes.size()) {
            walk.addSteps(STEPS_PER_PART);
            int start = input.getTotalBytesRead();
            FieldDescriptor field = null;
            try {
                int tag = input.readTag();
                field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
                ByteString content = content(input, tag, bytes, 0);
                if (field == null) {
                    unknown.add(bytes.substring(start, input.getTotalBytesRead()));
                } else {
                    add(field, WireFormat.getTagWireType(tag), content);
                }
            } catch (IOException e) {
                if (field != null) {
                    walk.enter(field.getName());
                }
                throw malformed(walk);
            }
        }
    }

    static SchemaException malformed(Walk walk) {
        return walk.refuse("the bytes are not Protobuf, or end too early");
    }

    private ByteString content(CodedInputStream input, int tag, ByteString bytes, int depth)
            throws IOException, SchemaException {
        int start = input.getTotalBytesRead();
        int wireType = WireFormat.getTagWireType(tag);
        if (tag == 0 || wireType == WireFormat.WIRETYPE_END_GROUP || depth >= Limits.MAX_DEPTH) {
            throw new InvalidProtocolBufferException("a group is malformed");
        }
        if (wireType == WireFormat.WIRETYPE_START_GROUP) {
            int endTag = tag - wireType + WireFormat.WIRETYPE_END_GROUP;
            int end = start;
            for (int inner = input.readTag(); inner != endTag; inner = input.readTag()) {
                walk.addSteps(STEPS_PER_PART);
                content(input, inner, bytes, depth + 1);
                end = input.getTotalBytesRead();
            }
            return bytes.substring(start, end);
        }
        if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            long length = input.readRawVarint64();
            start = input.getTotalBytesRead();
            if (length < 0 || length > bytes.size() - start) {
                throw new EOFException();
            }
            input.skipRawBytes((int) length);
        } else {
            input.skipField(tag);
        }
        return bytes.substring(start, input.getTotalBytesRead());
    }

    private void add(FieldDescriptor field, int wireType, ByteString content) throws SchemaException {
        boolean isPacked = field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        if (!isPacked && wireType != field.getLiteType().getWireType()) {
            // Protobuf's parsers show the default instead, which hides that the schema is the wrong one.
            walk.enter(field.getName());
            throw walk.refuse("was not written as " + field.getType().name().toLowerCase(Locale.ROOT));
        }
        if (field.getContainingOneof() != null) {
            FieldDescriptor earlier = chosen.put(field.getContainingOneof(), field);
            if (earlier != null && !earlier.equals(field)) {
                parts.remove(earlier);
            }
        }
        parts.computeIfAbsent(field, _ -> new ArrayList<>(1)).add(content);
    }
}
