package io.tidemark.model;

/** Whom a quota is for: a user, a client id, both, or an IP address. */
public record QuotaEntity(Part user, Part clientId, Part ip) {
    /** Throws {@link IllegalArgumentException} if it has no part, or an address and another part. */
    public QuotaEntity {
        boolean namesClient = user.isPresent() || clientId.isPresent();
        if (namesClient == ip.isPresent()) {
            throw new IllegalArgumentException(
                    "a quota is for a user, a client id or both; or for an IP address alone");
        }
    }

    /**
     * One part of an entity.
     *
     * @param name empty unless it is {@link Kind#NAMED}; an address is named as {@link java.net.InetAddress#getHostAddress} does
     */
    public record Part(Kind kind, String name) {
        /** The entity does not have this part. */
        public static final Part ABSENT = new Part(Kind.ABSENT, "");

        /** Each name that has no entry of its own. */
        public static final Part DEFAULT = new Part(Kind.DEFAULT, "");

        /** Whether and how a part is given. */
        public enum Kind {
            ABSENT,
            DEFAULT,
            NAMED
        }

        /** Exactly this name. */
        public static Part named(String name) {
            return new Part(Kind.NAMED, name);
        }

        /** Whether it is named or the default. */
        public boolean isPresent() {
            return kind != Kind.ABSENT;
        }
    }

    /** Either part may be {@link Part#ABSENT}. */
    public static QuotaEntity ofClient(Part user, Part clientId) {
        return new QuotaEntity(user, clientId, Part.ABSENT);
    }

    /** An address, or the default one. */
    public static QuotaEntity ofIp(Part ip) {
        return new QuotaEntity(Part.ABSENT, Part.ABSENT, ip);
    }
}
