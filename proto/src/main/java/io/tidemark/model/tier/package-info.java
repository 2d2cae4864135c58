/** What operators can learn about tiered storage. */
package io.tidemark.model.tier;
