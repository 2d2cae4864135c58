/** Judges a run from its folder alone: the history, the samples, the brokers' logs and their files. */
package io.tidemark.chaos.check;
