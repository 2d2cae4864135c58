/** Links: what copies topics from Kafka or another cluster of Tidemark, batch for batch. */
package io.tidemark.mirror;
