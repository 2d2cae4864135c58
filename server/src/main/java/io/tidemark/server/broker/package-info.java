/** The wiring of one broker, which the process and the simulator both build. It has no threads of its own and no transport. */
package io.tidemark.server.broker;
