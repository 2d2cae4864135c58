/** The format of the records in the offsets topic. */
package io.tidemark.groups.store;
