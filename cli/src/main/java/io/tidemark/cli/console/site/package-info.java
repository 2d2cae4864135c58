/** What the sections of the console are built from. */
package io.tidemark.cli.console.site;
