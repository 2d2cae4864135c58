package io.tidemark.testkit;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Runs a {@link TidemarkCluster} around tests of JUnit 5 or 6, and passes it to parameters of that type.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(3);
 * </pre>
 *
 * <p>In a static field it gives the class and its nested classes one cluster; in an instance field it gives each test its own. A
 * test fails if a broker has halted.
 */
public final class TidemarkExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private final TidemarkCluster.Builder builder = TidemarkCluster.builder();
    private @Nullable TidemarkCluster cluster;

    /** Classes that inherit one static field and run in parallel share its cluster. */
    private int leases;

    /** With one broker; for {@code @ExtendWith(TidemarkExtension.class)}. */
    public TidemarkExtension() {}

    /** See {@link TidemarkCluster.Builder#brokers}. */
    public static TidemarkExtension withBrokers(int count) {
        TidemarkExtension extension = new TidemarkExtension();
        extension.builder.brokers(count);
        return extension;
    }

    /** See {@link TidemarkCluster.Builder#set}. */
    public synchronized TidemarkExtension set(String key, String value) {
        unstarted("set " + key).set(key, value);
        return this;
    }

    /** See {@link TidemarkCluster.Builder#kafkaListener}. */
    public synchronized TidemarkExtension kafkaListener(String name, String protocol) {
        unstarted("add the listener " + name).kafkaListener(name, protocol);
        return this;
    }

    private TidemarkCluster.Builder unstarted(String change) {
        if (cluster != null) {
            throw new IllegalStateException("cannot " + change + ": the cluster has started");
        }
        return builder;
    }

    /** The running cluster. */
    public synchronized TidemarkCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException("the cluster is not running: annotate the field with @RegisterExtension,"
                    + " and make it static to use the cluster in @BeforeAll or in a field's initializer");
        }
        return cluster;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        lease(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        lease(context);
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        if (cluster != null) {
            cluster.requireNoFailure();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TidemarkCluster.class;
    }

    @Override
    public TidemarkCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        lease(context);
        return cluster();
    }

    /** Keeps the cluster running until the context ends, unless an enclosing context already does. */
    private synchronized void lease(ExtensionContext context) {
        ExtensionContext.Store store = context.getStore(ExtensionContext.Namespace.create(this));
        if (store.get(Lease.class) == null) {
            if (cluster == null) {
                cluster = builder.start();
            }
            leases++;
            store.put(Lease.class, new Lease());
        }
    }

    private synchronized void release() {
        if (--leases == 0) {
            TidemarkCluster last = cluster();
            cluster = null;
            last.close();
        }
    }

    @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource.
    private final class Lease implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            release();
        }
    }
}
