/** Samples what each broker says of leaders, in-sync replicas, high watermarks and its metrics. */
package io.tidemark.chaos.observe;
