/** The installed broker with test switches. It runs in the broker's process; the harness sets the switches through files. */
package io.tidemark.chaos.broker;
