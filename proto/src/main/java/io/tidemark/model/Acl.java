package io.tidemark.model;

import io.tidemark.model.Access.Operation;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.internal.Hosts;
import io.tidemark.text.internal.Escapes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One entry of the access control list.
 *
 * @param principal a name, or {@link #ANY}
 * @param access a name that ends in {@link #ANY} is a prefix, unless {@code literal} is set
 * @param strict whether it means exactly what Kafka's entry of the same words does. One that is not strict covers more: ALTER includes
 *     ALTER_CONFIGS and DESCRIBE includes DESCRIBE_CONFIGS; every right allows those two ways to describe, and one on the cluster does so
 *     for all topics. Like Kafka's, a strict entry may be one that never applies. A denial that means the same either way is not strict
 * @param host {@link #ANY}, an IP address as {@link java.net.InetAddress#getHostAddress} gives it, or a range such as 10.0.0.0/8
 * @param literal whether the {@code *} that ends the resource's name is a part of that name
 * @param principalType every caller is a {@link #USER}, so an entry of another type applies to nobody
 */
public record Acl(
        Permission permission,
        String principal,
        Access access,
        boolean strict,
        String host,
        boolean literal,
        String principalType) {
    /** Stands for every principal, for every host, and for the rest of a name. */
    public static final String ANY = "*";

    /** The type of every principal. */
    public static final String USER = "User";

    private static final Pattern TOPICS = Pattern.compile("\\*|[A-Za-z0-9._-]{1,249}\\*?");
    private static final Pattern TYPE = Pattern.compile("[ -9;-~]{1,64}");

    /** A denial prevails. */
    public enum Permission {
        ALLOW,
        DENY
    }

    /** Throws {@link IllegalArgumentException} for an entry that is malformed, or is not strict and could never apply. */
    public Acl {
        if (!principal.equals(ANY)
                && new Principal(principal).isBroker()
                && principalType.equals(USER)
                && permission == Permission.DENY) {
            throw new IllegalArgumentException("ACLs do not apply to brokers");
        }
        if (!principalType.equals(USER) && !TYPE.matcher(principalType).matches()) {
            throw new IllegalArgumentException("a principal's type is 1 to 64 ASCII characters without a colon");
        }
        Hosts.requireStorable(host);
        checkName(access, literal);
        Optional<String> oddity = oddity(principal, access, host, literal, principalType);
        if (!strict && oddity.isPresent()) {
            throw new IllegalArgumentException(oddity.get());
        }
        if (oddity.isEmpty() && isPlainDenial(permission, access)) {
            strict = false;
        }
    }

    /** An entry of a user. */
    public Acl(Permission permission, String principal, Access access, boolean strict, String host) {
        this(permission, principal, access, strict, host, false, USER);
    }

    /** An entry of a user at any host. */
    public Acl(Permission permission, String principal, Access access, boolean strict) {
        this(permission, principal, access, strict, ANY);
    }

    /** An entry of a user at any host, which is strict only if {@link Access#isStrictOnly}. */
    public Acl(Permission permission, String principal, Access access) {
        this(permission, principal, access, access.isStrictOnly());
    }

    /** An entry of a user, which is strict only if {@link Access#isStrictOnly}. Even then, one that could never apply is refused. */
    public static Acl applicable(Permission permission, String principal, Access access, String host) {
        Acl acl = new Acl(permission, principal, access, access.isStrictOnly(), host);
        flaw(principal, access, host).ifPresent(why -> {
            throw new IllegalArgumentException(why);
        });
        return acl;
    }

    private static void checkName(Access access, boolean literal) {
        String name = access.name();
        if (access.type() == ResourceType.CLUSTER) {
            if (!name.isEmpty()) {
                throw new IllegalArgumentException("the cluster has no name");
            }
        } else if (name.isEmpty() || name.length() > Access.MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("expected " + access.type().nameInWords()
                    + ", a prefix followed by *, or * alone, in at most " + Access.MAX_NAME_LENGTH + " characters");
        }
        if (literal && (name.length() < 2 || !name.endsWith(ANY))) {
            throw new IllegalArgumentException("only a name that ends in * after other characters can be literal");
        }
    }

    /** Why only a strict entry can have these parts, if that is so. */
    private static Optional<String> oddity(
            String principal, Access access, String host, boolean literal, String principalType) {
        if (literal || !principalType.equals(USER)) {
            return Optional.of("only a strict ACL can have a literal * or a principal that is not a User");
        }
        return flaw(principal, access, host)
                .or(() -> access.isStrictOnly()
                        ? Optional.of("an ACL of " + access + " is always strict")
                        : Optional.empty());
    }

    /** Why an entry of these parts would not do what it seems to, if that is so. */
    private static Optional<String> flaw(String principal, Access access, String host) {
        if (!principal.equals(ANY) && principal.endsWith(ANY)) {
            return Optional.of("a principal is a whole name or * alone, not a prefix");
        }
        if (Principal.isOfBroker(principal)) {
            return Optional.of("ACLs do not apply to brokers");
        }
        if (!Hosts.canMatch(host)) {
            return Optional.of(
                    "a host is *, a range such as 10.0.0.0/8, or an IP address in full, such as 0:0:0:0:0:0:0:1");
        }
        if (access.type() == ResourceType.TOPIC
                && !TOPICS.matcher(access.name()).matches()) {
            return Optional.of("expected a topic's name, a prefix followed by *, or * alone");
        }
        List<Operation> operations = access.type().operations();
        return operations.contains(access.operation())
                ? Optional.empty()
                : Optional.of("the operations of " + access.type().inWords() + " are " + operations);
    }

    private boolean isOdd(Access as) {
        return oddity(principal, as, host, literal, principalType).isPresent();
    }

    /** Whether it is a denial that includes no other operation. */
    private static boolean isPlainDenial(Permission permission, Access access) {
        return permission == Permission.DENY
                && access.operation() != Operation.DESCRIBE
                && access.operation() != Operation.ALTER;
    }

    /** The entry of the same words that is strict if this one is not, and the reverse. A cluster holds at most one of the two. */
    public Optional<Acl> twin() {
        return isPlainDenial(permission, access) || (strict && isOdd(access))
                ? Optional.empty()
                : Optional.of(new Acl(permission, principal, access, !strict, host));
    }

    /**
     * Whether a cluster may store it only from storage format 3 on, because the second release would fail on it, widen it or pass over a
     * denial. That release reads each other entry or its {@link #twin}, or passes over it and so allows less.
     */
    public boolean needsFormat3() {
        if (!host.equals(ANY) || !(principal.equals(ANY) || new Principal(principal).isSimple())) {
            return true;
        }
        boolean mayBePassedOver = permission == Permission.ALLOW
                && (access.type() == ResourceType.TOPIC || access.type() == ResourceType.CLUSTER)
                && (access.operation().isOnSettings() || access.equals(Access.toCluster(Operation.IDEMPOTENT_WRITE)));
        return strict && isOdd(mayBePassedOver ? new Access(Operation.ALL, access.type(), access.name()) : access);
    }

    /** Whether it is about groups. The first release cannot read such an entry, so it is stored and listed in a field of its own. */
    public boolean isOnGroup() {
        return access.type() == ResourceType.GROUP;
    }

    /** Whether it is about transactional ids. Builds with groups cannot read these either, so they have a third field. */
    public boolean isOnTransactionalId() {
        return access.type() == ResourceType.TRANSACTIONAL_ID;
    }

    /** Whether it is about all names that begin with what precedes the final {@code *}. */
    public boolean isPrefix() {
        return !literal && access.name().endsWith(ANY);
    }

    /** Whether it decides about that operation on its resources. */
    boolean covers(Operation needed) {
        Operation own = access.operation();
        if (permission == Permission.DENY) {
            return own == needed
                    || own == Operation.ALL
                    || needed == Operation.ALL
                    || (!strict && own == needed.broader());
        }
        if (strict) {
            return own.implies(needed);
        }
        if (access.type() == ResourceType.CLUSTER && needed == Operation.CREATE) {
            // It would allow creating every topic, which such an entry never did.
            return false;
        }
        return own == Operation.ALL || own == needed.broader() || needed.broader() == Operation.DESCRIBE;
    }

    /** The principal, after its type unless that is {@link #USER}. */
    public String principalInWords() {
        return principalType.equals(USER) ? principal : principalType + ":" + principal;
    }

    /** As {@link Access#resource}, and says if the name is {@link #literal}. */
    public String resourceInWords() {
        return access.resource() + (literal ? " (literal)" : "");
    }

    @Override
    public String toString() {
        return permission + " " + principalInWords() + " " + access.operation() + " on " + resourceInWords()
                + (host.equals(ANY) ? "" : " from " + Escapes.visible(host)) + (strict ? " (strict)" : "");
    }
}
