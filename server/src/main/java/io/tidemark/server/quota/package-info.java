/** Measures what clients use, and decides how long they wait: for their quotas, and for their fair shares under overload. */
package io.tidemark.server.quota;
