/** The commands that show what the autopilot does, advises and has done. */
package io.tidemark.cli.autopilot;
