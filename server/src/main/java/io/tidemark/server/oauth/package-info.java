/** Verifies bearer tokens against their issuer's public keys, for every listener. */
package io.tidemark.server.oauth;
