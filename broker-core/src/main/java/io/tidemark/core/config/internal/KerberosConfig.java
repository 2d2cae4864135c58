package io.tidemark.core.config.internal;

import java.nio.file.Path;

/**
 * Which tickets a Kafka listener accepts.
 *
 * @param service the first component of the brokers' Kerberos names
 */
public record KerberosConfig(Path keytab, String service, KerberosNames names) {
    /** The name of the SASL mechanism. */
    public static final String GSSAPI = "GSSAPI";
}
