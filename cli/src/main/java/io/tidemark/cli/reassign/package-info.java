/** {@code tidemark reassign}, and the decommissioning of brokers that is built on it. */
package io.tidemark.cli.reassign;
