/** Options, output, prompts and error reporting that the commands share. */
package io.tidemark.cli.support;
