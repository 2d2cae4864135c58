package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** AlterUserScramCredentials: sets and removes SCRAM credentials. */
public final class AlterUserScramCredentialsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(51, "AlterUserScramCredentials", 0, 0, 0, Request::read, Response::write);

    private AlterUserScramCredentialsMessages() {}

    /** The changes. A mechanism is 1 for SCRAM-SHA-256 and 2 for SCRAM-SHA-512. */
    public record Request(List<Deletion> deletions, List<Upsertion> upsertions) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Deletion::read), in.structs(Upsertion::read));
        }
    }

    /** A credential to remove. */
    public record Deletion(String name, int mechanism) {
        private static Deletion read(WireReader in) {
            return new Deletion(in.string(), in.int8());
        }
    }

    /** A credential to set. The salted password is a secret; the array prints only its identity. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Upsertion(String name, int mechanism, int iterations, byte[] salt, byte[] saltedPassword) {
        private static Upsertion read(WireReader in) {
            return new Upsertion(in.string(), in.int8(), in.int32(), in.bytes(), in.bytes());
        }
    }

    /** One result for each user. */
    public record Response(List<UserResult> results) {
        private void write(WireWriter out) {
            out.throttleTime().structs(results, UserResult::write);
        }
    }

    /** The result of all changes for one user. */
    public record UserResult(
            String user, KafkaError errorCode, @Nullable String errorMessage) {
        private void write(WireWriter out) {
            out.string(user).error(errorCode).nullableString(errorMessage);
        }
    }
}
