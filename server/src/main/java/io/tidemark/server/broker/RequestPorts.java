package io.tidemark.server.broker;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.server.api.AclApi;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.LeaderRoute;
import io.tidemark.server.api.QuotaApi;
import io.tidemark.server.api.SettingsApi;
import io.tidemark.server.api.UserApi;
import io.tidemark.server.lag.ClusterLags;
import java.util.function.Supplier;

/**
 * What the {@link RequestLayer} needs from outside the broker's own components.
 *
 * @param controller forwards admin calls
 * @param leaders forwards deletions of records
 * @param lags asks leaders for the lag of groups
 * @param configFile reads the broker's file again; may block
 */
public record RequestPorts(
        AdminRoute controller,
        LeaderRoute leaders,
        ClusterLags lags,
        SettingsApi settings,
        AclApi acls,
        UserApi users,
        QuotaApi.Store quotas,
        Supplier<ConfigOutcome<BrokerConfig>> configFile) {}
