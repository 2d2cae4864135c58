/** {@code tidemark config}: the settings of the cluster, of brokers and of topics. */
package io.tidemark.cli.config;
