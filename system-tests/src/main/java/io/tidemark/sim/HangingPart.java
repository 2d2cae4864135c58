package io.tidemark.sim;

import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.ControllerCommands;
import java.util.Locale;

/** What can get stuck in a process. */
public enum HangingPart {
    /** The thread that applies pushes. */
    COMMANDS(ControllerCommands.LOOP),
    /** The thread of the ZooKeeper session and the controller. */
    CONTROLLER(BrokerContext.ZOOKEEPER_LOOP),
    /** Flushes never complete. Appends and reads go on, since a simulated task cannot block. */
    DISK("log-flusher-");

    private final String loopPrefix;

    HangingPart(String loopPrefix) {
        this.loopPrefix = loopPrefix;
    }

    String loopPrefix() {
        return loopPrefix;
    }

    /** As plans write it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
