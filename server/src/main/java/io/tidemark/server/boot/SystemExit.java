package io.tidemark.server.boot;

import io.tidemark.server.broker.ProcessExit;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the real process, or reports to the program that embeds the broker. */
final class SystemExit implements ProcessExit {
    private static final Logger LOG = LoggerFactory.getLogger(SystemExit.class);

    private final BiConsumer<Integer, String> halt;

    /** @param halt gets the status and the reason */
    SystemExit(BiConsumer<Integer, String> halt) {
        this.halt = halt;
    }

    /** Prints one line on standard error, then halts. */
    static SystemExit printing(IntConsumer halt) {
        return new SystemExit((status, reason) -> {
            System.err.println("tidemark-server: " + reason);
            halt.accept(status);
        });
    }

    @Override
    public void halt(int status, String reason) {
        halt.accept(status, reason);
    }

    /** Sends on another thread, so that the limit holds even if sending blocks. */
    @Override
    public void haltAfter(BooleanSupplier send, Duration limit, int status, String reason) {
        CountDownLatch noReceiver = new CountDownLatch(1);
        Thread sender = new Thread(
                () -> {
                    if (!send.getAsBoolean()) {
                        noReceiver.countDown();
                    }
                },
                "tidemark-storage-failure");
        sender.setDaemon(true);
        sender.start();
        try {
            boolean unsent = noReceiver.await(limit.toMillis(), TimeUnit.MILLISECONDS);
            LOG.info("the controller {} of the failure", unsent ? "could not be notified" : "was notified");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        halt(status, reason);
    }
}
