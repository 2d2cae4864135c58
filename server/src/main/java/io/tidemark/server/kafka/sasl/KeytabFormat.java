package io.tidemark.server.kafka.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;

/** Decodes a keytab of version 2, which MIT, Heimdal and Active Directory write. The JDK cannot list one. Pure. */
final class KeytabFormat {
    private static final short VERSION_2 = 0x0502;

    private KeytabFormat() {}

    /** @throws IOException if it is none, or is damaged; the message holds nothing of the content */
    static List<KerberosKey> keys(byte[] content) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(content);
        if (rest.remaining() < Short.BYTES || rest.getShort() != VERSION_2) {
            throw new IOException("it is not a keytab; copy it as binary data, and decode it if it is Base64");
        }
        List<KerberosKey> keys = new ArrayList<>();
        try {
            // As MIT's tools do, ignore the line end that a script may have added.
            while (rest.remaining() >= Integer.BYTES) {
                // A removed entry leaves a hole, whose length is negative. The length 0 ends the entries.
                int length = rest.getInt();
                if (length == 0) {
                    break;
                }
                ByteBuffer entry = rest.slice(rest.position(), Math.abs(length));
                rest.position(rest.position() + entry.remaining());
                if (length > 0) {
                    keys.add(key(entry));
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("its entry " + (keys.size() + 1) + " is damaged or incomplete");
        }
        return keys;
    }

    /** Whether the key's name begins so, in any case. */
    static boolean hasPrefix(KerberosKey key, String prefix) {
        return key.getPrincipal().getName().regionMatches(true, 0, prefix, 0, prefix.length());
    }

    private static KerberosKey key(ByteBuffer entry) {
        int count = Short.toUnsignedInt(entry.getShort());
        String realm = new String(counted(entry), UTF_8);
        List<String> components = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            components.add(new String(counted(entry), UTF_8).replace("@", "\\@"));
        }
        // The name's type, and when the entry was written.
        entry.position(entry.position() + 2 * Integer.BYTES);
        int shortVersion = Byte.toUnsignedInt(entry.get());
        int type = entry.getShort();
        byte[] secret = counted(entry);
        int version = entry.remaining() >= Integer.BYTES ? entry.getInt() : 0;
        KerberosPrincipal name = new KerberosPrincipal(String.join("/", components) + "@" + realm);
        return new KerberosKey(name, secret, type, version == 0 ? shortVersion : version);
    }

    private static byte[] counted(ByteBuffer entry) {
        byte[] bytes = new byte[Short.toUnsignedInt(entry.getShort())];
        entry.get(bytes);
        return bytes;
    }
}
