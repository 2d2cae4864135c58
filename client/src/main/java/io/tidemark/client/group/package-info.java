/** Consumer groups: calls to a coordinator, and the membership protocol of KIP-848. */
package io.tidemark.client.group;
