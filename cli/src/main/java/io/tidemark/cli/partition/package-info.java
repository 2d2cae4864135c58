/** Commands that inspect partitions and elect their leaders. */
package io.tidemark.cli.partition;
