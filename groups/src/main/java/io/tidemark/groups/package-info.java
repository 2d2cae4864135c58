/** The decisions of the group coordinator. Pure: no I/O, threads, clocks or protocol. No broker runs them yet. */
package io.tidemark.groups;
