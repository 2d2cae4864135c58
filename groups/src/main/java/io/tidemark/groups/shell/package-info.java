/** Runs the shards of one broker: loads them, writes their decisions, and holds responses until those are committed. */
package io.tidemark.groups.shell;
