/** The broker's operations on values, for every transport. Each takes a {@link io.tidemark.server.api.Caller} and authorises it. */
package io.tidemark.server.api;
