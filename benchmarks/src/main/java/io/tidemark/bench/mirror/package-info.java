/** A link beside MirrorMaker 2: a backlog, a promotion, and an idle link (benchmarks/mirror.md). */
package io.tidemark.bench.mirror;
