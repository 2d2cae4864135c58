/** The decisions of the group coordinator. Pure: no I/O, threads, clocks or protocol. */
package io.tidemark.groups;
