/** {@code tidemark user}: the SASL users of the Kafka listener. */
package io.tidemark.cli.user;
