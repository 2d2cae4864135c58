/** Decides which replicas move without an operator: pure planners in a shell that runs beside the controller. */
package io.tidemark.server.autopilot;
