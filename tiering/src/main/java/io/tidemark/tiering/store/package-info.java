/** The port to an object store, and its implementations. */
package io.tidemark.tiering.store;
