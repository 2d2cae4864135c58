/** The pages of ACLs and users, and of who may read a topic. */
package io.tidemark.cli.console.access;
