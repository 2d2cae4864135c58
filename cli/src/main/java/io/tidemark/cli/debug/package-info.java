/** Commands that collect evidence for a bug report. */
package io.tidemark.cli.debug;
