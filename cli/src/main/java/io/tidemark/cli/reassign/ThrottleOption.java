package io.tidemark.cli.reassign;

import picocli.CommandLine.Option;

/** {@code --throttle}: the limit of a reassignment, or what the time of a plan is estimated with. */
final class ThrottleOption {
    @Option(
            names = "--throttle",
            paramLabel = "RATE",
            defaultValue = Arguments.DEFAULT_THROTTLE,
            description = "per-broker limit on replica copy traffic per second, in each direction, with a unit (50MB,"
                    + " 400Mbit), or none; default ${DEFAULT-VALUE}")
    private String rate = "";

    long bytesPerSecond() {
        return Arguments.throttle(rate);
    }
}
