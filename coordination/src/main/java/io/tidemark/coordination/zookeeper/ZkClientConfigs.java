package io.tidemark.coordination.zookeeper;

import org.apache.zookeeper.Environment;
import org.apache.zookeeper.client.ZKClientConfig;

/** The configuration of ZooKeeper's client, for brokers and tools alike. */
public final class ZkClientConfigs {
    private ZkClientConfigs() {}

    /**
     * SASL is off unless a system property asks for it: to name the server's principal the client can make a reverse look-up
     * before each connection, and a slow name server then costs the session.
     */
    public static ZKClientConfig of(ZkSettings settings) {
        ZKClientConfig config = new ZKClientConfig();
        if (System.getProperty(Environment.JAAS_CONF_KEY) == null
                && System.getProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY) == null) {
            config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        }
        settings.effectiveClientProperties().forEach(config::setProperty);
        return config;
    }
}
