/** A leader's writes to its tier: opening, uploads, commits, sweeps and purges. Everything here runs on one loop, unless it says otherwise. */
package io.tidemark.tiering.write;
