/** Commands that manage topics. */
package io.tidemark.cli.topic;
