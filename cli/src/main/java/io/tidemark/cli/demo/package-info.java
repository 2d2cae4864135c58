/** The demonstrations: a leader dies, or the autopilot heals a cluster under load, and nothing acknowledged is lost. */
package io.tidemark.cli.demo;
