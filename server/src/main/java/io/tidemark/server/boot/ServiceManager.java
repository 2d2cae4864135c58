package io.tidemark.server.boot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd how far the start has come (sd_notify(3)). Does nothing in a process that no unit of
 * {@code Type=notify} has started. Thread-safe; blocks for the life of a short process, since Java has no datagram sockets
 * of the Unix domain and {@code systemd-notify} sends the message.
 */
final class ServiceManager {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);
    private static final long SEND_LIMIT_SECONDS = 10;

    /** How long a recovery may take from one report to the next. */
    private static final long EXTENSION_MICROS = TimeUnit.HOURS.toMicros(1);

    private ServiceManager() {}

    static void recovering(long done, long total) {
        send("STATUS=loaded " + done + " of " + total + " logs", "EXTEND_TIMEOUT_USEC=" + EXTENSION_MICROS);
    }

    static void registering() {
        send("STATUS=waiting for registration and the controller");
    }

    static void ready() {
        send("STATUS=serving", "READY=1");
    }

    private static void send(String... assignments) {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        List<String> command = new ArrayList<>(List.of("systemd-notify"));
        command.addAll(List.of(assignments));
        try {
            Process sender = new ProcessBuilder(command).inheritIO().start();
            if (!sender.waitFor(SEND_LIMIT_SECONDS, TimeUnit.SECONDS) || sender.exitValue() != 0) {
                LOG.warn("{} did not succeed; systemd may end this start as too slow", command);
            }
        } catch (IOException e) {
            LOG.warn("cannot run {}; systemd may end this start as too slow", command, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
