package io.tidemark.server.autopilot;

import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.core.config.LiveConfig;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerFeature;
import org.jspecify.annotations.Nullable;

/** Runs the autopilot in a broker. */
public final class AutopilotFeature implements BrokerFeature {
    private final BrokerContext context;
    private volatile @Nullable ControllerLoop controller;

    public AutopilotFeature(BrokerContext context) {
        this.context = context;
    }

    @Override
    public void onControllerCreated(ControllerLoop created) {
        controller = created;
        afterPush();
    }

    @Override
    public synchronized void afterPush() {
        ControllerLoop local = controller;
        if (local != null) {
            local.verdicts().settingsAre(LiveConfig.autopilot(context.metadata().view().policy()));
        }
    }
}
