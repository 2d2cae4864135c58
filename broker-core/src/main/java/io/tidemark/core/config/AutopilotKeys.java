package io.tidemark.core.config;

import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The autopilot's keys. They are overrides of the cluster; a broker's file cannot set them. Pure. */
final class AutopilotKeys {
    private static final AutopilotSettings DEFAULTS = AutopilotSettings.DEFAULTS;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();
    private static final long MINUTE_MS = Duration.ofMinutes(1).toMillis();
    private static final String ALWAYS = "always";
    private static final String WINDOW_FORM = "always, or two different times of day in UTC, such as 22:00-06:00";

    private static final ConfigKey<Mode> MODE = ConfigKey.oneOf("autopilot.mode", Mode.class)
            .withDefault(DEFAULTS.mode().name().toLowerCase(Locale.ROOT))
            .doc("advise only reports; repair demotes silent and slow brokers, and repairs; on also tunes.");
    private static final ConfigKey<Long> GONE = ConfigKey.longInteger("autopilot.broker.gone.ms", 1_000, 30 * DAY_MS)
            .withDefault(Long.toString(DEFAULTS.gone().toMillis()))
            .doc("How long a broker is down before its replicas are rebuilt on others.");
    private static final ConfigKey<Long> SETTLE = ConfigKey.longInteger("autopilot.settle.ms", 500, DAY_MS)
            .withDefault(Long.toString(DEFAULTS.settle().toMillis()))
            .doc("How long the autopilot waits after a disturbance. Its other periods scale with this.");
    private static final ConfigKey<Integer> DISK = ConfigKey.integer("autopilot.disk.percent", 20, 95)
            .withDefault(Integer.toString(DEFAULTS.diskPercent()))
            .doc("Replicas leave a log directory that is fuller than this, until it is 5 points below.");
    private static final ConfigKey<Long> THROTTLE = ConfigKey.longInteger(
                    "autopilot.throttle.bytes.per.second", 1_000, 1_000_000_000_000L)
            .withDefault(Long.toString(DEFAULTS.throttleBytesPerSecond()))
            .doc("What each broker may copy for the autopilot, on top of the moving partitions' inflow.");
    private static final ConfigKey<DailyWindow> WINDOW = ConfigKey.of(
                    "autopilot.window", WINDOW_FORM, AutopilotKeys::window)
            .withDefault(ALWAYS)
            .doc("When tuning may copy replicas. Repairs run at any time.");
    private static final ConfigKey<Long> SILENCE = offOrMillis("broker.silence.timeout.ms", 300)
            .withDefault(Long.toString(DEFAULTS.silence().toMillis()))
            .doc(
                    "How long a broker may be silent before the autopilot demotes it. Has no effect unless it is below broker.unresponsive.timeout.ms.");
    private static final ConfigKey<Long> SLOW = offOrMillis("broker.slow.threshold.ms", 10)
            .withDefault(Long.toString(DEFAULTS.slow().toMillis()))
            .doc("How long after another follower one may confirm a batch before it counts as late.");

    static final List<ConfigKey<?>> ALL = List.of(MODE, GONE, SETTLE, DISK, THROTTLE, WINDOW, SILENCE, SLOW);
    private static final ConfigDef DEFINITION = new ConfigDef(ALL);

    private AutopilotKeys() {}

    static List<String> names() {
        return ALL.stream().map(ConfigKey::name).toList();
    }

    /** While a stored value is not understood, the autopilot only advises: the default may be what the operator wanted to avoid. */
    static AutopilotSettings of(BrokerPolicy policy) {
        Map<String, String> texts = policy.configsOf(BrokerPolicy.CLUSTER);
        Config given = DEFINITION.parseKnown(texts);
        boolean understood = ALL.stream()
                .allMatch(key ->
                        !texts.containsKey(key.name()) || given.given(key).isPresent());
        return new AutopilotSettings(
                given.given(MODE).filter(mode -> understood || !mode.demotes()).orElse(Mode.ADVISE),
                given.given(GONE).map(Duration::ofMillis).orElse(DEFAULTS.gone()),
                given.given(SETTLE).map(Duration::ofMillis).orElse(DEFAULTS.settle()),
                given.given(DISK).orElse(DEFAULTS.diskPercent()),
                given.given(THROTTLE).orElse(DEFAULTS.throttleBytesPerSecond()),
                given.given(WINDOW).orElse(DEFAULTS.window()),
                given.given(SILENCE).map(Duration::ofMillis).orElse(DEFAULTS.silence()),
                given.given(SLOW).map(Duration::ofMillis).orElse(DEFAULTS.slow()));
    }

    /** An empty text is refused, since it could mean never as well as always. */
    private static DailyWindow window(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("must be " + WINDOW_FORM);
        }
        try {
            return text.equals(ALWAYS) ? DailyWindow.ALWAYS : DailyWindow.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("must be " + WINDOW_FORM, e);
        }
    }

    private static ConfigKey<Long> offOrMillis(String name, long min) {
        String form = "milliseconds from " + min + " to " + MINUTE_MS + ", or 0 for off";
        return ConfigKey.of(name, form, text -> {
            long value = text.matches("[0-9]{1,9}") ? Long.parseLong(text) : -1;
            if (value != 0 && (value < min || value > MINUTE_MS)) {
                throw new IllegalArgumentException("must be " + form);
            }
            return value;
        });
    }
}
