/** {@code tidemark tier}: tiered storage, through the brokers. */
package io.tidemark.cli.tier;
