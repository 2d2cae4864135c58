/** What stands between a broker and its store: the check of the cluster's marker, the store's health, and its meters. */
package io.tidemark.tiering.guard;
