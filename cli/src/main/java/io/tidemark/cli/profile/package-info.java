/** Profiles: named settings for a cluster, and the checks that run before each command. */
package io.tidemark.cli.profile;
