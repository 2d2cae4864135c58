/** {@code tidemark client}: who uses the brokers. */
package io.tidemark.cli.clients;
