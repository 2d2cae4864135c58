package io.tidemark.coordination.zookeeper;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tidemark.model.Principal;
import io.tidemark.model.ScramCredential;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.runtime.Randomness;
import io.tidemark.wire.store.v1.StoredCredential;
import io.tidemark.wire.store.v1.StoredUser;
import io.tidemark.wire.store.v1.UsersNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@link ZkPaths#USERS} or of its chunks. Immutable. A credential that this version cannot use authenticates nobody, and
 * survives changes of other users.
 */
public final class StoredUsers {
    /** Of a cluster without the node. */
    public static final StoredUsers NONE = new StoredUsers(
            UsersNode.newBuilder().setVersion(ZkMessages.VERSION).build());

    private static final Pattern SECRET =
            Pattern.compile("(\"(?:salt|(?:stored|server|decoy)(?:Key|_key))\"\\s*:\\s*\")[^\"]*");

    private final UsersNode node;
    /** Operators describe users one by one, and each such request needs the list. */
    private volatile @Nullable List<User> listed;

    /** @param results one for each change */
    public record Changed(StoredUsers users, List<UserChange.Result> results) {}

    private StoredUsers(UsersNode node) {
        this.node = node;
    }

    /** The problem of a bad node never quotes it, as a parser's message would. */
    public static Decoded<StoredUsers> decode(String text) {
        Decoded<StoredUsers> bad = Decoded.bad(ZkPaths.USERS, "it is not a list of users in JSON");
        try {
            // Unlike protobuf's parser, this one also refuses text after the object.
            if (!JsonParser.parseString(text).isJsonObject()) {
                return bad;
            }
        } catch (JsonParseException e) {
            return bad;
        }
        Decoded<StoredUsers> read =
                ZkCodec.decode(ZkPaths.USERS, text, UsersNode.newBuilder(), node -> new StoredUsers(node.build()));
        return read.isOk() ? read : bad;
    }

    /** Hides salts and keys in the text of any node; the path does not identify this one, because a chroot may precede it. */
    public static String redact(String text) {
        return SECRET.matcher(text).replaceAll("$1(hidden)");
    }

    /** The text of the node; {@code carry} is that of {@link #decode}. */
    public String encode(String carry) {
        return ZkJson.print(node, carry);
    }

    /** Each user alone, by name, and the key of the {@linkplain #decoy decoys} without a name. */
    public Map<Optional<String>, StoredUsers> split() {
        Map<Optional<String>, StoredUsers> parts = new LinkedHashMap<>();
        if (!node.getDecoyKey().isEmpty()) {
            parts.put(
                    Optional.empty(),
                    new StoredUsers(NONE.node.toBuilder()
                            .setDecoyKey(node.getDecoyKey())
                            .build()));
        }
        node.getUsersMap()
                .forEach((name, user) -> parts.put(
                        Optional.of(name),
                        new StoredUsers(
                                NONE.node.toBuilder().putUsers(name, user).build())));
        return parts;
    }

    /** The reverse of {@link #split}. */
    public static StoredUsers join(Collection<StoredUsers> parts) {
        UsersNode.Builder all = NONE.node.toBuilder();
        parts.forEach(part -> all.mergeFrom(part.node));
        return new StoredUsers(all.build());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StoredUsers users && node.equals(users.node);
    }

    @Override
    public int hashCode() {
        return node.hashCode();
    }

    /** The number of users, usable or not. */
    public int size() {
        return node.getUsersCount();
    }

    /** The users that can authenticate, by name. */
    public List<User> list() {
        List<User> known = listed;
        if (known == null) {
            known = usable();
            listed = known;
        }
        return known;
    }

    private List<User> usable() {
        List<User> users = new ArrayList<>();
        for (String name : node.getUsersMap().keySet().stream().sorted().toList()) {
            Map<ScramMechanism, Integer> iterations = new TreeMap<>();
            for (ScramMechanism mechanism : ScramMechanism.values()) {
                credential(name, mechanism).ifPresent(found -> iterations.put(mechanism, found.iterations()));
            }
            if (!iterations.isEmpty()) {
                users.add(new User(new Principal(name), iterations));
            }
        }
        return List.copyOf(users);
    }

    /** Present only if it is usable and {@code name} is a client's principal. */
    public Optional<ScramCredential> credential(String name, ScramMechanism mechanism) {
        StoredUser user = node.getUsersOrDefault(name, StoredUser.getDefaultInstance());
        StoredCredential stored = user.getCredentialsMap().get(mechanism.saslName());
        try {
            return stored == null || new Principal(name).isBroker()
                    ? Optional.empty()
                    : Optional.of(new ScramCredential(
                            mechanism,
                            stored.getIterations(),
                            stored.getSalt().toByteArray(),
                            stored.getStoredKey().toByteArray(),
                            stored.getServerKey().toByteArray()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Stands in for a missing credential. Its salt is the same on every broker and at every attempt; no password matches it. */
    public ScramCredential decoy(String name, ScramMechanism mechanism) {
        byte[] key = mechanism.hash(node.getDecoyKey().toByteArray());
        byte[] salt = ScramCredential.saltFrom(mechanism.hmac(key, name.getBytes(StandardCharsets.UTF_8)));
        byte[] zeros = new byte[mechanism.keyBytes()];
        return new ScramCredential(mechanism, ScramCredential.MIN_ITERATIONS, salt, zeros, zeros);
    }

    /** Applies the changes in order. */
    public Changed apply(List<UserChange> changes, Randomness randomness) {
        UsersNode.Builder next = node.toBuilder();
        if (next.getDecoyKey().isEmpty()) {
            next.setDecoyKey(ByteString.copyFrom(ScramCredential.randomBytes(randomness)));
        }
        List<UserChange.Result> results = new ArrayList<>();
        changes.forEach(change -> results.add(apply(change, next)));
        return new Changed(new StoredUsers(next.build()), results);
    }

    private static UserChange.Result apply(UserChange change, UsersNode.Builder node) {
        String name = change.user().name();
        StoredUser old = node.getUsersOrDefault(name, StoredUser.getDefaultInstance());
        UserChange.Kind kind = change.kind();
        if (kind == UserChange.Kind.CREATE && node.containsUsers(name)) {
            return UserChange.Result.ALREADY_EXISTS;
        }
        boolean mustExist = kind == UserChange.Kind.REPLACE || kind == UserChange.Kind.DELETE;
        if ((mustExist && !node.containsUsers(name))
                || !change.remove().stream().allMatch(each -> old.containsCredentials(each.saslName()))) {
            return UserChange.Result.NOT_FOUND;
        }
        StoredUser.Builder user = kind == UserChange.Kind.PATCH ? old.toBuilder() : StoredUser.newBuilder();
        change.remove().forEach(each -> user.removeCredentials(each.saslName()));
        change.set().forEach(each -> user.putCredentials(each.mechanism().saslName(), stored(each)));
        if (user.getCredentialsCount() == 0) {
            node.removeUsers(name);
        } else {
            node.putUsers(name, user.build());
        }
        return UserChange.Result.APPLIED;
    }

    private static StoredCredential stored(ScramCredential credential) {
        return StoredCredential.newBuilder()
                .setIterations(credential.iterations())
                .setSalt(ByteString.copyFrom(credential.salt()))
                .setStoredKey(ByteString.copyFrom(credential.storedKey()))
                .setServerKey(ByteString.copyFrom(credential.serverKey()))
                .build();
    }
}
