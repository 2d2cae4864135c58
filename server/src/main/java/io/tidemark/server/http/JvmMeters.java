package io.tidemark.server.http;

import com.sun.management.UnixOperatingSystemMXBean;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** Meters of the process itself: {@code jvm_*}, {@code process_*}, {@code system_*}. */
public final class JvmMeters implements AutoCloseable {
    private final JvmGcMetrics gc = new JvmGcMetrics();

    public JvmMeters(MeterRegistry registry) {
        new ClassLoaderMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        gc.bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        files(registry);
        maps(registry);
        Gauge.builder("tidemark.clock.seconds", () -> registry.config().clock().wallTime() / 1e3)
                .description("this machine's Unix time")
                .register(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    /** Under the names that dashboards know, and only where the system counts descriptors. */
    private static void files(MeterRegistry registry) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            Gauge.builder("process.open.fds", system, UnixOperatingSystemMXBean::getOpenFileDescriptorCount)
                    .description("file descriptors that are open")
                    .register(registry);
            Gauge.builder("process.max.fds", system, UnixOperatingSystemMXBean::getMaxFileDescriptorCount)
                    .description("file descriptors that may be open")
                    .register(registry);
        }
    }

    /** By the runtime's own count: to read {@code /proc/self/maps} takes longest just when it matters (KAFKA-6343). */
    private static void maps(MeterRegistry registry) {
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("mapped"))
                .forEach(pool -> Gauge.builder("tidemark.memory.maps", pool::getCount)
                        .description("files that are mapped into memory")
                        .register(registry));
        Gauge.builder("tidemark.memory.maps.limit", JvmMeters::maxMaps)
                .description("vm.max_map_count; NaN where there is none")
                .register(registry);
    }

    private static double maxMaps() {
        try {
            return Double.parseDouble(
                    Files.readAllLines(Path.of("/proc/sys/vm/max_map_count")).getFirst());
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** Listens to the collector no more. */
    @Override
    public void close() {
        gc.close();
    }
}
