/** Copies the offsets of a source's groups, and moves a group here once it is empty there. */
package io.tidemark.mirror.groups;
