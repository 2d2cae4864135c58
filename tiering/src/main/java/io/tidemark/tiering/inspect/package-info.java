/**
 * Reads a bucket for operators, beside its writers and without a claim. Calls block their thread, for no longer than a {@link
 * io.tidemark.tiering.inspect.TimeBudget} allows, and throw the store's exceptions.
 */
package io.tidemark.tiering.inspect;
