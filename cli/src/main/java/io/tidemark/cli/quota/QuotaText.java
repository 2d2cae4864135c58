package io.tidemark.cli.quota;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Document;
import io.tidemark.core.config.Quantities;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Quotas as people type and read them, and as JSON. What is printed can be typed again, and means the same. Pure. */
public final class QuotaText {
    private static final List<String> UNITS = List.of("TiB", "TB", "GiB", "GB", "MiB", "MB", "KiB", "kB");

    private QuotaText() {}

    /** The keys, for completion. */
    static final class Keys implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(QuotaKey.values()).map(QuotaKey::key).iterator();
        }
    }

    /** Reads words of the form KEY=VALUE. Throws {@link IllegalArgumentException} for a mistake. */
    static Map<QuotaKey, Double> parse(List<String> words) {
        Map<QuotaKey, Double> values = new EnumMap<>(QuotaKey.class);
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("expected KEY=VALUE, not " + Document.quote(word));
            }
            QuotaKey key = QuotaKey.parse(word.substring(0, equals));
            if (values.put(key, value(key, word.substring(equals + 1))) != null) {
                throw new IllegalArgumentException(key.key() + " is given twice");
            }
        }
        return values;
    }

    private static double value(QuotaKey key, String text) {
        String amount = text.strip().replaceFirst(key == QuotaKey.REQUEST_PERCENTAGE ? "%$" : "/s$", "");
        // Also what kafka-configs prints: 1048576.0 and 1.048576E7.
        if (amount.matches("-?[0-9]+(\\.[0-9]+)?([eE]-?[0-9]+)?")) {
            return Double.parseDouble(amount);
        }
        if (!key.isByteRate()) {
            throw new IllegalArgumentException(key.key() + " must be a number, not " + Document.quote(text));
        }
        return Quantities.size(amount)
                .orElseThrow(() -> new IllegalArgumentException(key.key()
                        + " must be a whole number, alone or with B, kB, MB, GB, TB, KiB, MiB, GiB or TiB, not "
                        + Document.quote(text)))
                .doubleValue();
    }

    /** In the largest unit that needs no rounding. */
    public static String of(QuotaKey key, double value) {
        if (!key.isByteRate()) {
            return number(value).toPlainString() + (key == QuotaKey.REQUEST_PERCENTAGE ? "%" : "/s");
        }
        for (String unit : UNITS) {
            long bytes = Quantities.size("1" + unit).orElseThrow().longValue();
            if ((long) value % bytes == 0) {
                return (long) value / bytes + unit + "/s";
            }
        }
        return (long) value + "B/s";
    }

    public static String of(Map<QuotaKey, Double> values) {
        return values.entrySet().stream()
                .map(each -> each.getKey().key() + "=" + of(each.getKey(), each.getValue()))
                .collect(Collectors.joining(" "));
    }

    /** A whole number has neither a fraction nor an exponent. */
    static BigDecimal number(double value) {
        BigDecimal number = BigDecimal.valueOf(value).stripTrailingZeros();
        return number.scale() < 0 ? number.setScale(0) : number;
    }

    static JsonObject json(ClientQuota quota) {
        JsonObject json = json(quota.entity());
        json.add("quotas", json(quota.values()));
        return json;
    }

    static JsonObject json(Map<QuotaKey, Double> values) {
        JsonObject json = new JsonObject();
        values.forEach((key, value) -> json.addProperty(key.key(), number(value)));
        return json;
    }

    /** The default has keys of its own, because any text can be a name. */
    static JsonObject json(QuotaEntity entity) {
        JsonObject json = new JsonObject();
        add(json, "user", "defaultUser", entity.user());
        add(json, "clientId", "defaultClientId", entity.clientId());
        add(json, "ip", "defaultIp", entity.ip());
        return json;
    }

    private static void add(JsonObject json, String nameKey, String defaultKey, Part part) {
        json.addProperty(nameKey, part.kind() == Part.Kind.NAMED ? part.name() : null);
        json.addProperty(defaultKey, part.kind() == Part.Kind.DEFAULT);
    }
}
