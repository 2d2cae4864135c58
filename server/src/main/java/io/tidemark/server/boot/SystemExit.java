package io.tidemark.server.boot;

import io.tidemark.server.broker.ProcessExit;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the real process: one line on standard error, then a halt. */
final class SystemExit implements ProcessExit {
    private static final Logger LOG = LoggerFactory.getLogger(SystemExit.class);

    private final IntConsumer halt;

    SystemExit(IntConsumer halt) {
        this.halt = halt;
    }

    @Override
    public void halt(int status, String reason) {
        System.err.println("tidemark-server: " + reason);
        halt.accept(status);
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
