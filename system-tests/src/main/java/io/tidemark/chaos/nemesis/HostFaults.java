package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.cluster.Server;
import io.tidemark.chaos.disk.DiskFault;
import io.tidemark.chaos.disk.Disks;
import io.tidemark.chaos.model.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Faults of a host's process, clock and disk. */
final class HostFaults {
    /** Below {@code log.message.timestamp.after.max.ms}: brokers that all jump back further rightly refuse every record. */
    private static final int MAX_JUMP_SECONDS = 3_000;

    /** A broker that is cut off asks for a hand-over for most of a minute, and the round's other faults would last as long. */
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(10);

    /** Below the default floor of 512 MiB; the last is below half of it, where followers stop copying. */
    private static final List<Long> LOW_FREE_MIB = List.of(480L, 320L, 160L);

    private HostFaults() {}

    static Optional<ActiveFault> lose(Strike strike) {
        return strike.cluster().lose(strike.hosts().getFirst())
                ? ActiveFault.momentary("lost for good")
                : Optional.empty();
    }

    static Optional<ActiveFault> join(Strike strike) {
        return strike.cluster().join().flatMap(broker -> ActiveFault.momentary(broker + " joins"));
    }

    static Optional<ActiveFault> kill(Strike strike) {
        strike.cluster().kill(strike.hosts());
        return down(strike, "SIGKILL");
    }

    static Optional<ActiveFault> stop(Strike strike) {
        strike.eachServer(Server::stop);
        return down(strike, "SIGTERM");
    }

    static Optional<ActiveFault> pause(Strike strike) {
        if (strike.hosts().stream()
                .allMatch(host -> strike.cluster().server(host).pid().isEmpty())) {
            return Optional.empty();
        }
        strike.eachServer(Server::pause);
        return ActiveFault.of("SIGSTOP", () -> strike.eachServer(Server::resume));
    }

    static Optional<ActiveFault> jumpClock(Strike strike) {
        Disks disks = strike.cluster().testbed().disks();
        Consumer<Duration> offset =
                by -> strike.hosts().forEach(host -> disks.switches(host).offsetClock(by));
        int seconds = strike.random().nextInt(-MAX_JUMP_SECONDS, MAX_JUMP_SECONDS);
        offset.accept(Duration.ofSeconds(seconds));
        return ActiveFault.of("wall clock off by " + seconds + " s", () -> offset.accept(Duration.ZERO));
    }

    static Optional<ActiveFault> failDisk(Strike strike, DiskFault fault) {
        Disks disks = strike.cluster().testbed().disks();
        strike.hosts().forEach(host -> disks.fail(host, fault));
        // A read-only file system is mended by mounting it anew, which an open file would prevent.
        List<Host> remounted = fault == DiskFault.READ_ONLY ? strike.hosts() : List.of();
        return ActiveFault.of("disk is " + fault, () -> {
            strike.cluster().kill(remounted);
            strike.hosts().forEach(disks::heal);
            remounted.forEach(host -> strike.cluster().server(host).release());
        });
    }

    static Optional<ActiveFault> lowerFreeSpace(Strike strike) {
        Disks disks = strike.cluster().testbed().disks();
        Consumer<OptionalLong> report =
                bytes -> strike.hosts().forEach(host -> disks.switches(host).reportFreeBytes(bytes));
        long freeMib = LOW_FREE_MIB.get(strike.random().nextInt(LOW_FREE_MIB.size()));
        report.accept(OptionalLong.of(freeMib << 20));
        return ActiveFault.of(freeMib + " MiB are free", () -> report.accept(OptionalLong.empty()));
    }

    static Optional<ActiveFault> wipe(Strike strike) {
        return damage(strike, (disks, host) -> {
            disks.wipe(host);
            return Optional.of("emptied the log directory of " + host);
        });
    }

    static Optional<ActiveFault> losePower(Strike strike) {
        return damage(strike, (disks, host) -> Optional.of(disks.losePower(host, strike.random())));
    }

    /** Kills the brokers and alters their files; {@code damage} says what it did. */
    static Optional<ActiveFault> damage(Strike strike, BiFunction<Disks, Host, Optional<String>> damage) {
        strike.cluster().kill(strike.hosts());
        return down(strike, alter(strike, damage));
    }

    /** As {@link #damage}, but the brokers end in any way: a start has other evidence of what its logs held after each. */
    static Optional<ActiveFault> damageAfterAnyEnd(Strike strike, BiFunction<Disks, Host, Optional<String>> damage) {
        List<String> details = new ArrayList<>();
        for (Host host : strike.hosts()) {
            details.add(end(
                    strike.cluster().server(host),
                    () -> strike.cluster().testbed().disks().reboot(host),
                    strike.random()));
        }
        details.add(alter(strike, damage));
        return down(strike, String.join("; ", details));
    }

    /** Holds the server down, and says how it ended. */
    static String end(Server server, Runnable reboot, RandomGenerator random) {
        int way = random.nextInt(3);
        if (way == 0) {
            server.kill().join();
            return "SIGKILL";
        }
        if (!server.stopOrKill(STOP_PATIENCE)) {
            return "SIGKILL, because a clean stop was not possible";
        }
        if (way == 1) {
            return "clean stop";
        }
        reboot.run();
        return "clean stop and a new boot id";
    }

    private static String alter(Strike strike, BiFunction<Disks, Host, Optional<String>> damage) {
        List<String> details = new ArrayList<>();
        for (Host host : strike.hosts()) {
            details.add(
                    damage.apply(strike.cluster().testbed().disks(), host).orElse(host + " had no records to damage"));
        }
        return String.join("; ", details);
    }

    private static Optional<ActiveFault> down(Strike strike, String detail) {
        return ActiveFault.of(detail, () -> strike.eachServer(Server::release));
    }
}
