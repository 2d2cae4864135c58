/** Compaction: keeps of each key the latest record, in place of whole old segments. */
package io.tidemark.core.log.cleaner;
