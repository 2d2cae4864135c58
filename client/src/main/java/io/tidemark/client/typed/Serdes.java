package io.tidemark.client.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/** The built-in serializers and deserializers. All are thread-safe. */
public final class Serdes {
    private Serdes() {}

    /** The bytes as they are. */
    public static Serde<byte[]> bytes() {
        return of(bytes -> bytes, bytes -> bytes);
    }

    /** UTF-8. Malformed bytes and unpaired surrogates are errors; they are not replaced. */
    public static Serde<String> string() {
        return of(Serdes::encode, Serdes::decode);
    }

    /** Protobuf's binary format, without a prefix: {@code Serdes.protobuf(Order.parser())}. */
    public static <T extends MessageLite> Serde<T> protobuf(Parser<T> parser) {
        return of(MessageLite::toByteArray, parser::parseFrom);
    }

    /** Pairs a serializer with its deserializer. */
    public static <T> Serde<T> of(Serializer<T> serializer, Deserializer<T> deserializer) {
        return new Serde<>() {
            @Override
            public byte[] serialize(T value) throws IOException {
                return serializer.serialize(value);
            }

            @Override
            public T deserialize(byte[] bytes) throws IOException {
                return deserializer.deserialize(bytes);
            }
        };
    }

    /** String's own conversions are much faster than the strict ones, which therefore run only where they could fail. */
    private static byte[] encode(String text) throws IOException {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                var _ = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
                break;
            }
        }
        return text.getBytes(UTF_8);
    }

    private static String decode(byte[] bytes) throws IOException {
        String text = new String(bytes, UTF_8);
        return text.indexOf('\ufffd') < 0
                ? text
                : UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    }
}
