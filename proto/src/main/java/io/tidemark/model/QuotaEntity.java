package io.tidemark.model;

import com.google.common.net.InetAddresses;
import io.tidemark.text.internal.Escapes;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Whom a quota is for: a user, a client id, both, or an IP address. */
public record QuotaEntity(Part user, Part clientId, Part ip) {
    /** The user of clients that have not authenticated, as in Kafka. */
    public static final String ANONYMOUS = "ANONYMOUS";

    /** Users, then client ids, then addresses; in each part the default comes before the names. */
    public static final Comparator<QuotaEntity> ORDER = Comparator.comparing(QuotaEntity::ip, Part.ORDER)
            .thenComparing(entity -> !entity.user.isPresent())
            .thenComparing(QuotaEntity::user, Part.ORDER)
            .thenComparing(QuotaEntity::clientId, Part.ORDER);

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

        private static final Comparator<Part> ORDER =
                Comparator.comparing(Part::kind).thenComparing(Part::name);
        private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("\\w[\\w.@:-]*");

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

        /**
         * Exactly this IP address, however it is written. Throws {@link IllegalArgumentException} for other text; a host name is not
         * looked up.
         */
        public static Part address(String text) {
            String bare = text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
            // A zone, after %, names an interface of one machine.
            if (bare.contains("%") || !InetAddresses.isInetAddress(bare)) {
                throw new IllegalArgumentException("\"" + Escapes.masked(text, 60)
                        + "\" is not an IP address; host names and ranges are not supported");
            }
            return named(InetAddresses.forString(bare).getHostAddress());
        }

        /** Whether it is named or the default. */
        public boolean isPresent() {
            return kind != Kind.ABSENT;
        }

        /** For a person or a log. An unusual name is quoted and escaped, so none reads as the default or as an absent part. */
        @Override
        public String toString() {
            return switch (kind) {
                case ABSENT -> "-";
                case DEFAULT -> "(default)";
                case NAMED ->
                    NEEDS_NO_QUOTES.matcher(name).matches()
                            ? name
                            : "\"" + Escapes.visible(name.replace("\\", "\\\\").replace("\"", "\\\"")) + "\"";
            };
        }

        private Stream<String> labelled(String type) {
            return isPresent() ? Stream.of(type + "=" + this) : Stream.empty();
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

    /** The same entity, with its address written as {@link Part#address} does, which may throw. */
    public QuotaEntity normalized() {
        return ip.kind() == Part.Kind.NAMED ? ofIp(Part.address(ip.name())) : this;
    }

    /** Such as {@code user=app client-id=(default)}. Different entities have different texts. */
    @Override
    public String toString() {
        return Stream.of(user.labelled("user"), clientId.labelled("client-id"), ip.labelled("ip"))
                .flatMap(part -> part)
                .collect(Collectors.joining(" "));
    }
}
