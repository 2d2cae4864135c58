package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.reassign.PlanFormat;
import io.tidemark.cli.support.Units;
import io.tidemark.client.reassign.PlanEffect;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a plan does to one broker, as a picture.
 *
 * @param receives empty for nothing, as are {@code sends} and an unknown {@code peak}
 */
record BrokerEffect(
        int id, String rack, @Nullable Status down, String receives, String sends, String peak, List<Pair> pairs) {
    private static final List<Measure> MEASURES = List.of(
            new Measure("Disk", PlanEffect.Share::bytes, Units::bytes),
            new Measure("Replicas", PlanEffect.Share::replicas, Units::count),
            new Measure("Preferred leaders", PlanEffect.Share::leaders, Units::count));

    /** One figure before and after. A whole bar is the largest that any broker has of it, before or after. */
    record Pair(String measure, String before, String after, long change, String difference, Bar from, Bar to) {
        boolean gains() {
            return change > 0;
        }

        boolean loses() {
            return change < 0;
        }

        Bar kept() {
            return gains() ? from : to;
        }
    }

    private record Measure(String label, ToLongFunction<PlanEffect.Share> value, LongFunction<String> format) {
        long largest(PlanEffect effect) {
            return effect.brokers().stream()
                    .map(PlanEffect.Broker::change)
                    .mapToLong(each -> Math.max(value.applyAsLong(each.before()), value.applyAsLong(each.after())))
                    .max()
                    .orElse(0);
        }

        Pair pair(PlanEffect.Change change, double scale) {
            long before = value.applyAsLong(change.before());
            long after = value.applyAsLong(change.after());
            String difference = (after > before ? "+" : "−") + format.apply(Math.abs(after - before));
            return new Pair(
                    label,
                    format.apply(before),
                    format.apply(after),
                    after - before,
                    after == before ? "no change" : difference,
                    Bar.of((double) before, scale),
                    Bar.of((double) after, scale));
        }
    }

    /** @param effect on all brokers, which sets the scale */
    static BrokerEffect of(PlanEffect.Broker broker, PlanEffect effect, Set<Integer> live) {
        return new BrokerEffect(
                broker.id(),
                broker.rack(),
                live.contains(broker.id()) ? null : Status.bad("Down"),
                broker.inBytes() == 0 ? "" : Units.bytes(broker.inBytes()),
                broker.outBytes() == 0 ? "" : Units.bytes(broker.outBytes()),
                broker.peakDiskPercent() == 0 ? "" : PlanFormat.peak(broker.peakDiskPercent()),
                MEASURES.stream()
                        .map(measure -> measure.pair(broker.change(), (double) measure.largest(effect)))
                        .toList());
    }
}
