/** What a run will do, as values: named scenarios, and random mixes that are a function of a seed. */
package io.tidemark.chaos.schedule;
