/** Links to other clusters, and the partitions that they copy. */
package io.tidemark.model.mirror;
