/** {@code tidemark console}: the command, and what joins its sections into one site. */
package io.tidemark.cli.console;
