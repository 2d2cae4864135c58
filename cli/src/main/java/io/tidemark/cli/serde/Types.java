package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Schema;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.protobuf.ProtoFile;
import java.util.Collections;
import java.util.List;

/** The types of a parsed schema that a key or value can have: one, or the messages of a Protobuf file. */
sealed interface Types {
    SchemaKind kind();

    /** The type of the frame's payload. Reads the frame's message indexes, if it must have some. */
    Schema of(Frame frame) throws SchemaException;

    /** Whether the frame names this type or none. Reads its message indexes too. */
    boolean admits(Frame frame, Choice choice) throws SchemaException;

    /** @param message empty if the user has named none */
    Choice choose(String message, Part part) throws SchemaException;

    /** For {@link Frame#prefix}. A message that a text only imports has none, and is refused. */
    List<Integer> indexesOf(Choice choice) throws SchemaException;

    /**
     * @param bare for bytes without a frame
     * @param framed for a frame's payload
     */
    record Choice(Schema bare, Schema framed) {}

    /** Avro or JSON Schema. */
    record One(SchemaKind kind, Schema bare, Schema framed) implements Types {
        One(SchemaKind kind, Schema schema) {
            this(kind, schema, schema);
        }

        @Override
        public Schema of(Frame frame) {
            return framed;
        }

        @Override
        public boolean admits(Frame frame, Choice choice) {
            return true;
        }

        @Override
        public Choice choose(String message, Part part) throws SchemaException {
            if (!message.isEmpty()) {
                throw new SchemaException(part.option("message") + " is only for Protobuf");
            }
            return new Choice(bare, framed);
        }

        @Override
        public List<Integer> indexesOf(Choice choice) {
            return List.of();
        }
    }

    /** Protobuf. */
    record Messages(ProtoFile file) implements Types {
        @Override
        public SchemaKind kind() {
            return SchemaKind.PROTOBUF;
        }

        @Override
        public Schema of(Frame frame) throws SchemaException {
            return frame.lacksIndexes(file.depth()) ? file.soleMessage() : file.message(frame.readIndexes());
        }

        @Override
        public boolean admits(Frame frame, Choice choice) throws SchemaException {
            return frame.lacksIndexes(file.depth()) || file.isAt(choice.framed().name(), frame.readIndexes());
        }

        @Override
        public Choice choose(String message, Part part) throws SchemaException {
            String name = message.isEmpty() ? onlyMessage(part) : message;
            Schema schema = file.message(name);
            return new Choice(schema, schema);
        }

        @Override
        public List<Integer> indexesOf(Choice choice) throws SchemaException {
            return file.indexesOf(choice.framed().name());
        }

        /** The bytes of one message often decode as another, so the first of several is no safe default. */
        private String onlyMessage(Part part) throws SchemaException {
            List<String> names = file.messageNames();
            if (names.isEmpty()) {
                throw new SchemaException("the schema has no message");
            }
            String outer = Collections.min(names);
            if (!names.stream().allMatch(name -> name.equals(outer) || name.startsWith(outer + "."))) {
                throw new SchemaException(part.option("message") + " must name one of " + String.join(", ", names));
            }
            return outer;
        }
    }
}
