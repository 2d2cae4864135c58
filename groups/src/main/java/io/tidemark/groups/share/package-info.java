/** What the leader of a partition decides for a queue, and the state that it saves at the coordinator. */
package io.tidemark.groups.share;
