/** What the autopilot meets in a run, and the checks of its rules. */
package io.tidemark.sim.autopilot;
