/** This broker's certificate, who its callers are, and what they may do (docs/security.md). */
package io.tidemark.server.security;
