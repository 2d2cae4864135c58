package io.tidemark.server.broker;

import io.tidemark.coordination.broker.ControllerChannel;
import io.tidemark.core.config.ControlledShutdownConfig;
import io.tidemark.model.ErrorCode;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the controller to move this broker's leaderships and remove it from the ISRs. Confined to the lifecycle thread. */
final class ControlledShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    private final ControlledShutdownConfig config;
    private final LifecycleThread lifecycle;
    private final ControllerChannel controller;
    private final BrokerEpoch epoch;

    ControlledShutdown(
            ControlledShutdownConfig config,
            LifecycleThread lifecycle,
            ControllerChannel controller,
            BrokerEpoch epoch) {
        this.config = config;
        this.lifecycle = lifecycle;
        this.controller = controller;
        this.epoch = epoch;
    }

    /** Runs {@code done} when the controller has moved what it can, or the retries are used up. */
    void run(Runnable done) {
        if (config.enabled() && epoch.isRegistered()) {
            request(config.maxRetries(), done);
        } else {
            done.run();
        }
    }

    private void request(int retriesLeft, Runnable done) {
        lifecycle.<ControllerChannel.ShutdownAnswer>call(
                RESPONSE_TIMEOUT, reply -> controller.controlledShutdown(epoch.current(), reply), response -> {
                    response.ifPresentOrElse(
                            ControlledShutdown::log, () -> LOG.warn("the controlled shutdown request timed out"));
                    if (response.isPresent() && response.get().error() == ErrorCode.NONE) {
                        done.run();
                    } else if (retriesLeft > 0) {
                        lifecycle.schedule(config.retryBackoff(), () -> request(retriesLeft - 1, done));
                    } else {
                        LOG.warn("the controller did not confirm the controlled shutdown; stopping anyway");
                        done.run();
                    }
                });
    }

    private static void log(ControllerChannel.ShutdownAnswer response) {
        if (response.error() == ErrorCode.NONE && response.remaining().isEmpty()) {
            LOG.info("all leaderships are handed over");
        } else {
            LOG.info("controlled shutdown: {}, still leading {}", response.error(), response.remaining());
        }
    }
}
