/** How long a silent broker stops clients, and what watching for one costs (benchmarks/silence.md). */
package io.tidemark.bench.silence;
