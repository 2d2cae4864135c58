/** The console's page of the autopilot. */
package io.tidemark.cli.console.autopilot;
