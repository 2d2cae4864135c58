package io.tidemark.mapping;

import com.google.protobuf.ByteString;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.wire.v1.AlterUserRequest;
import io.tidemark.wire.v1.AlterUserResponse;
import io.tidemark.wire.v1.DescribeUsersResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Between SASL users and their messages. A malformed message causes an {@link IllegalArgumentException}. */
public final class UserMapper {
    private UserMapper() {}

    public static DescribeUsersResponse toWire(List<User> users) {
        DescribeUsersResponse.Builder response = DescribeUsersResponse.newBuilder();
        for (User user : users) {
            DescribeUsersResponse.User.Builder entry =
                    user.name().isSimple() ? response.addUsersBuilder() : response.addExtendedUsersBuilder();
            entry.setName(user.name().name());
            user.iterations().forEach((mechanism, count) -> entry.putIterations(mechanism.saslName(), count));
        }
        return response.build();
    }

    public static AlterUserRequest toWire(UserChange change) {
        AlterUserRequest.Builder request = AlterUserRequest.newBuilder()
                .setKind(AlterUserRequest.Kind.valueOf("KIND_" + change.kind().name()))
                .setName(change.user().name());
        change.remove().forEach(mechanism -> request.addRemove(mechanism.saslName()));
        for (ScramCredential credential : change.set()) {
            request.addSetBuilder()
                    .setMechanism(credential.mechanism().saslName())
                    .setIterations(credential.iterations())
                    .setSalt(ByteString.copyFrom(credential.salt()))
                    .setStoredKey(ByteString.copyFrom(credential.storedKey()))
                    .setServerKey(ByteString.copyFrom(credential.serverKey()));
        }
        return request.build();
    }

    public static AlterUserResponse toWire(UserChange.Result result) {
        return AlterUserResponse.newBuilder()
                .setResult(AlterUserResponse.Result.valueOf("RESULT_" + result.name()))
                .build();
    }

    /** Sorted by name. Leaves out mechanisms that only a newer broker knows. */
    public static List<User> users(DescribeUsersResponse response) {
        return Stream.concat(response.getUsersList().stream(), response.getExtendedUsersList().stream())
                .sorted(Comparator.comparing(DescribeUsersResponse.User::getName))
                .map(UserMapper::user)
                .toList();
    }

    public static UserChange change(AlterUserRequest request) {
        UserChange.Kind kind = switch (request.getKind()) {
            case KIND_CREATE -> UserChange.Kind.CREATE;
            case KIND_REPLACE -> UserChange.Kind.REPLACE;
            case KIND_DELETE -> UserChange.Kind.DELETE;
            case KIND_PATCH -> UserChange.Kind.PATCH;
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException("the kind of change is missing or unknown");
        };
        return new UserChange(
                kind,
                new Principal(request.getName()),
                request.getSetList().stream().map(UserMapper::credential).toList(),
                request.getRemoveList().stream().map(UserMapper::mechanism).toList());
    }

    public static UserChange.Result result(AlterUserResponse response) {
        return UserChange.Result.valueOf(response.getResult().name().replace("RESULT_", ""));
    }

    private static User user(DescribeUsersResponse.User user) {
        Map<ScramMechanism, Integer> iterations = new TreeMap<>();
        user.getIterationsMap()
                .forEach((name, count) -> ScramMechanism.named(name).ifPresent(known -> iterations.put(known, count)));
        return new User(new Principal(user.getName()), iterations);
    }

    private static ScramCredential credential(AlterUserRequest.Credential sent) {
        return new ScramCredential(
                mechanism(sent.getMechanism()),
                sent.getIterations(),
                sent.getSalt().toByteArray(),
                sent.getStoredKey().toByteArray(),
                sent.getServerKey().toByteArray());
    }

    private static ScramMechanism mechanism(String name) {
        return ScramMechanism.named(name)
                .orElseThrow(
                        () -> new IllegalArgumentException("the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512"));
    }
}
