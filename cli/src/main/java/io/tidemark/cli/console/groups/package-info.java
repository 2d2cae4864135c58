/** The pages of consumer groups. */
package io.tidemark.cli.console.groups;
