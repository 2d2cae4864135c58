package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** LeaveGroup: removes members from a classic group. */
public final class LeaveGroupMessages {
    public static final Api<Request, Response> API =
            new Codec<>(13, "LeaveGroup", 0, 5, 4, Request::read, Response::write);

    private LeaveGroupMessages() {}

    /** Before version 3 there is exactly one member. */
    public record Request(String groupId, List<Member> members) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.since(3) ? in.structs(Member::read) : List.of(Member.read(in)));
        }
    }

    /** An administrator may name a static member by its instance id alone, with an empty member id. */
    public record Member(
            String memberId,
            @Nullable String groupInstanceId,
            @Nullable String reason) {
        private static Member read(WireReader in) {
            return new Member(
                    in.string(), in.since(3) ? in.nullableString() : null, in.since(5) ? in.nullableString() : null);
        }
    }

    /** Before version 3 there is one error code: the group's, or else that of the only member. */
    public record Response(KafkaError errorCode, List<MemberResult> members) {
        private void write(WireWriter out) {
            if (out.since(1)) {
                out.throttleTime();
            }
            if (out.since(3)) {
                out.error(errorCode).structs(members, MemberResult::write);
            } else {
                out.error(
                        errorCode != KafkaError.NONE || members.isEmpty()
                                ? errorCode
                                : members.getFirst().errorCode());
            }
        }
    }

    /** The result of one member. */
    public record MemberResult(String memberId, @Nullable String groupInstanceId, KafkaError errorCode) {
        private void write(WireWriter out) {
            out.string(memberId).nullableString(groupInstanceId).error(errorCode);
        }
    }
}
