/** {@code tidemark acl}: who may do what. */
package io.tidemark.cli.acl;
