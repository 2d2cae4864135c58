package io.tidemark.server.kafka.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.kerberos.KerberosKey;

/**
 * The unencrypted part of a ticket (RFC 4120, 5.3). Anybody can write it, so it only chooses among the service's keys, and
 * explains a failure.
 *
 * @param service such as {@code kafka/host@REALM}
 * @param keyVersion 0 if it is not stated
 */
record TicketLabel(String service, int keyVersion, int keyType) {
    /** Bounds the work for one ticket. */
    static final int MAX_KEYS = 8;

    private static final int INTEGER = 0x02;
    private static final int OID = 0x06;
    private static final int STRING = 0x1b;
    private static final int SEQUENCE = 0x30;
    private static final int GSS_TOKEN = 0x60;
    private static final int TICKET = 0x61;
    private static final int AP_REQUEST = 0x6e;
    private static final int FIELD = 0xa0;
    private static final int LONG_LENGTH = 0x80;

    /** Of a client's first token (RFC 4121, 4.1); empty if that holds no ticket. */
    static Optional<TicketLabel> of(byte[] token) {
        try {
            ByteBuffer body = next(ByteBuffer.wrap(token), GSS_TOKEN);
            next(body, OID);
            // The token's id is not DER.
            body.position(body.position() + Short.BYTES);
            ByteBuffer ticket = descend(body, AP_REQUEST, SEQUENCE, FIELD + 3, TICKET, SEQUENCE);
            ByteBuffer name = descend(ticket, FIELD + 2, SEQUENCE, FIELD + 1, SEQUENCE);
            List<CharSequence> components = new ArrayList<>();
            while (name.hasRemaining()) {
                components.add(UTF_8.decode(next(name, STRING)));
            }
            String service = String.join("/", components) + "@" + UTF_8.decode(descend(ticket, FIELD + 1, STRING));
            ByteBuffer version = descend(ticket, FIELD + 3, SEQUENCE, FIELD + 1, INTEGER);
            ByteBuffer type = descend(ticket, FIELD + 3, SEQUENCE, FIELD, INTEGER);
            return components.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new TicketLabel(
                            service, number(version, version.remaining()), number(type, type.remaining())));
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Active Directory ignores case, and a ticket has the name as its client wrote it. */
    boolean names(KerberosKey key) {
        return key.getPrincipal().getName().equalsIgnoreCase(service);
    }

    /**
     * The keys that may open the ticket, the likeliest first. A keytab's versions may be wrong, and all names of an account of Active
     * Directory have one key, so a host without keys may be another's alias.
     */
    List<KerberosKey> candidates(List<KerberosKey> keys) {
        boolean isKnown = keys.stream().anyMatch(this::names);
        String ownService = service.split("/", -1)[0];
        List<KerberosKey> newestFirst = new ArrayList<>(keys);
        Collections.reverse(newestFirst);
        Set<ByteBuffer> secrets = new HashSet<>();
        return newestFirst.stream()
                .filter(key -> key.getKeyType() == keyType)
                .filter(key -> isKnown ? names(key) : KeytabFormat.hasPrefix(key, ownService + "/"))
                .sorted(Comparator.comparing(key -> key.getVersionNumber() != keyVersion))
                .filter(key -> secrets.add(ByteBuffer.wrap(key.getEncoded())))
                .limit(MAX_KEYS)
                .toList();
    }

    private static ByteBuffer descend(ByteBuffer values, int... tags) {
        ByteBuffer content = values.duplicate();
        for (int tag : tags) {
            content = next(content, tag);
        }
        return content;
    }

    /** Moves past the next DER value with that tag, and returns its content; no bytes if there is none. */
    private static ByteBuffer next(ByteBuffer values, int tag) {
        while (values.hasRemaining()) {
            int found = number(values, 1);
            int length = number(values, 1);
            if (length >= LONG_LENGTH) {
                length = number(values, length - LONG_LENGTH);
            }
            ByteBuffer content = values.slice(values.position(), length);
            values.position(values.position() + length);
            if (found == tag) {
                return content;
            }
        }
        return values;
    }

    private static int number(ByteBuffer from, int bytes) {
        int value = 0;
        for (int i = 0; i < bytes; i++) {
            value = (value << Byte.SIZE) | Byte.toUnsignedInt(from.get());
        }
        return value;
    }
}
