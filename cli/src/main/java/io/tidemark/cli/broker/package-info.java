/** Commands that inspect, drain, restart and remove brokers. */
package io.tidemark.cli.broker;
