/** A source as a client of Kafka's protocol sees it. All that it sends is untrusted. */
package io.tidemark.mirror.source;
