/** {@code tidemark group}: consumer groups, their lag and their offsets. */
package io.tidemark.cli.group;
