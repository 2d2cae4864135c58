/** Plans reassignments and judges them against a snapshot of the cluster. Pure: nothing here asks a broker or reads a clock. */
package io.tidemark.client.reassign;
