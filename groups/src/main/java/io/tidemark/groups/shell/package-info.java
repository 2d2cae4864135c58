/** Loads, runs and writes the shards of a coordinator; and the group coordinator on that shell. The transaction coordinator uses it too. */
package io.tidemark.groups.shell;
