/** The disks of a run's brokers, and what can be done to them. */
package io.tidemark.chaos.disk;
