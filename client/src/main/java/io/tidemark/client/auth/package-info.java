/** Bearer tokens, with which a client authenticates in place of a certificate (docs/oauth.md). */
package io.tidemark.client.auth;
