package io.tidemark.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * An atomic change of one SASL user. A user exists as long as it has a credential.
 *
 * @param set the credentials to store; empty for DELETE
 * @param remove the credentials to delete, which must exist; only for PATCH
 */
public record UserChange(Kind kind, Principal user, List<ScramCredential> set, List<ScramMechanism> remove) {
    /** What happens to the user. */
    public enum Kind {
        /** The user must not exist. */
        CREATE,
        /** The user must exist, and loses all other credentials, so that no old password stays valid. */
        REPLACE,
        /** The user must exist. */
        DELETE,
        /** The user may exist, and keeps its other credentials. This is Kafka's AlterUserScramCredentials. */
        PATCH
    }

    /** Only APPLIED changes anything. */
    public enum Result {
        APPLIED,
        ALREADY_EXISTS,
        /** The user, or a credential to remove, does not exist. */
        NOT_FOUND
    }

    /** Throws {@link IllegalArgumentException} if the parts do not fit together, or the name is a broker's. */
    public UserChange {
        set = List.copyOf(set);
        remove = List.copyOf(remove);
        requireClient(user);
        int named = set.size() + remove.size();
        if ((kind == Kind.DELETE) != (named == 0) || (kind != Kind.PATCH && !remove.isEmpty())) {
            throw new IllegalArgumentException(
                    kind + " cannot set " + set.size() + " credentials and remove " + remove.size());
        }
        if (Stream.concat(set.stream().map(ScramCredential::mechanism), remove.stream())
                        .distinct()
                        .count()
                < named) {
            throw new IllegalArgumentException("a change names the same mechanism twice");
        }
    }

    /** Returns {@code user}; throws {@link IllegalArgumentException} if it is a broker, which is exempt from ACLs. */
    public static Principal requireClient(Principal user) {
        if (user.isBroker()) {
            throw new IllegalArgumentException("the name " + user + " is reserved for a broker");
        }
        return user;
    }

    /** A change that removes no single credential. */
    public static UserChange of(Kind kind, Principal user, List<ScramCredential> set) {
        return new UserChange(kind, user, set, List.of());
    }
}
