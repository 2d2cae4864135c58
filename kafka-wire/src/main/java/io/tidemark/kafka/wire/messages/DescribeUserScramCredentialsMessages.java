package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** DescribeUserScramCredentials: lists SCRAM credentials, without their secrets. */
public final class DescribeUserScramCredentialsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    50, "DescribeUserScramCredentials", 0, 0, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private DescribeUserScramCredentialsMessages() {}

    /** The users to describe; null or empty for all. */
    public record Request(@Nullable List<User> users) {
        private static Request read(WireReader in) {
            return new Request(in.nullableStructs(User::read));
        }

        private void write(WireWriter out) {
            out.nullableStructs(users, User::write);
        }
    }

    /** One user. */
    public record User(String name) {
        private static User read(WireReader in) {
            return new User(in.string());
        }

        private void write(WireWriter out) {
            out.string(name);
        }
    }

    /** The results by user. */
    public record Response(KafkaError errorCode, @Nullable String errorMessage, List<UserResult> results) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).nullableString(errorMessage).structs(results, UserResult::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.error(), in.nullableString(), in.structs(UserResult::read));
        }
    }

    /** The credentials of one user. */
    public record UserResult(
            String user, KafkaError errorCode, @Nullable String errorMessage, List<CredentialInfo> credentialInfos) {
        private void write(WireWriter out) {
            out.string(user).error(errorCode).nullableString(errorMessage);
            out.structs(credentialInfos, CredentialInfo::write);
        }

        private static UserResult read(WireReader in) {
            return new UserResult(in.string(), in.error(), in.nullableString(), in.structs(CredentialInfo::read));
        }
    }

    /** A credential for SCRAM-SHA-256 (mechanism 1) or SCRAM-SHA-512 (2). */
    public record CredentialInfo(int mechanism, int iterations) {
        private void write(WireWriter out) {
            out.int8(mechanism).int32(iterations);
        }

        private static CredentialInfo read(WireReader in) {
            return new CredentialInfo(in.int8(), in.int32());
        }
    }
}
