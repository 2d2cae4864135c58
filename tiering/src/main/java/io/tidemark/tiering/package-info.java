/** Tiered storage: what one broker does for its tiered replicas. Nothing in this module is part of the API. */
package io.tidemark.tiering;
