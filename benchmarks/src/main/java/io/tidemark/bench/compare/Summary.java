package io.tidemark.bench.compare;

import io.tidemark.bench.report.Spread;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the samples say about a row. Pure.
 *
 * @param ratio ours to the reference: of the medians, with the spread of the repetitions, each against its own partner
 * @param baselineRatio the same to the baseline
 */
record Summary(
        Row row,
        Optional<Figures> reference,
        Optional<Figures> tidemark,
        Optional<Spread> ratio,
        Optional<Figures> baseline,
        Optional<Spread> baselineRatio) {
    /** In percentage points of a cluster's processor time. */
    private static final double MAX_COMPILER_HANDICAP = 10;

    /**
     * Figures of several repetitions.
     *
     * @param count how many there are
     * @param failed repetitions that gave none
     * @param maxOtherPercent the most that others used of all cores in one of them
     * @param maxCompilerPercent the compiler threads' largest share of the cluster's processor time
     */
    record Figures(
            double median,
            double min,
            double max,
            int count,
            int failed,
            double maxOtherPercent,
            double maxCompilerPercent) {}

    /** One summary per row, in the rows' order. */
    static List<Summary> of(List<Row> rows, List<Sample> samples) {
        return rows.stream().map(row -> of(row, samples)).toList();
    }

    private static Summary of(Row row, List<Sample> samples) {
        List<Sample> theirs = select(row.phase(), row.reference(), samples);
        List<Sample> ours = select(row.phase(), new Row.Series(Settings.TIDEMARK, row.job()), samples);
        List<Sample> older = select(row.phase(), new Row.Series(Settings.BASELINE, row.job()), samples);
        return new Summary(
                row,
                figures(row, theirs),
                figures(row, ours),
                ratio(values(row, ours), values(row, theirs)),
                figures(row, older),
                ratio(values(row, ours), values(row, older)));
    }

    /** Repetition 0 is the warm-up. */
    private static List<Sample> select(Phase phase, Row.Series series, List<Sample> samples) {
        return samples.stream()
                .filter(sample -> sample.id().phase() == phase
                        && sample.id().repetition() > 0
                        && series.equals(
                                new Row.Series(sample.id().system(), sample.id().job())))
                .toList();
    }

    /** By repetition. */
    private static Map<Integer, Double> values(Row row, List<Sample> samples) {
        Map<Integer, Double> values = new TreeMap<>();
        for (Sample sample : samples) {
            Double value = sample.values().get(row.metric());
            if (value != null) {
                values.put(sample.id().repetition(), value);
            }
        }
        return values;
    }

    private static Spread spread(Map<Integer, Double> values) {
        return Spread.of(
                values.values().stream().mapToDouble(Double::doubleValue).toArray());
    }

    private static Optional<Figures> figures(Row row, List<Sample> samples) {
        Map<Integer, Double> values = values(row, samples);
        if (values.isEmpty()) {
            return Optional.empty();
        }
        Spread spread = spread(values);
        List<Usage> usages = samples.stream().map(Sample::usage).toList();
        return Optional.of(new Figures(
                spread.median(),
                spread.min(),
                spread.max(),
                values.size(),
                samples.size() - values.size(),
                usages.stream().mapToDouble(Usage::otherPercent).max().orElse(0),
                usages.stream().mapToDouble(Usage::compilerPercent).max().orElse(0)));
    }

    private static Optional<Spread> ratio(Map<Integer, Double> ours, Map<Integer, Double> theirs) {
        if (ours.isEmpty() || theirs.isEmpty() || spread(theirs).median() == 0) {
            return Optional.empty();
        }
        double ofMedians = spread(ours).median() / spread(theirs).median();
        Map<Integer, Double> pairs = new TreeMap<>();
        ours.forEach((repetition, value) -> {
            double partner = theirs.getOrDefault(repetition, 0.0);
            if (partner != 0) {
                pairs.put(repetition, value / partner);
            }
        });
        Spread spread = pairs.isEmpty() ? Spread.of(ofMedians) : spread(pairs);
        return Optional.of(new Spread(ofMedians, spread.min(), spread.max()));
    }

    /** Whether the target is met; empty where that cannot be said. */
    Optional<Boolean> isMet() {
        Optional<Double> figure = switch (row.target().kind()) {
            case RATIO_AT_LEAST, RATIO_AT_MOST -> ratio.map(Spread::median);
            case BASELINE_AT_LEAST, BASELINE_AT_MOST -> baselineRatio.map(Spread::median);
            case VALUE_AT_MOST -> tidemark.map(Figures::median);
        };
        boolean isBehindBaseline =
                isAlsoHeldToBaseline() && baselineRatio.orElseThrow().median() > 1;
        return figure.map(each -> row.target().isMet(each) && !isBehindBaseline)
                .filter(met -> (met ? compilerAdvantage() : -compilerAdvantage()) <= MAX_COMPILER_HANDICAP);
    }

    /** By how many points the other system's JIT compilers were busier than ours. A verdict may be due to that alone. */
    private double compilerAdvantage() {
        Optional<Figures> other = switch (row.target().kind()) {
            case RATIO_AT_LEAST, RATIO_AT_MOST -> reference;
            case BASELINE_AT_LEAST, BASELINE_AT_MOST, VALUE_AT_MOST -> baseline;
        };
        if (!row.phase().needsSteadyBrokers() || other.isEmpty() || tidemark.isEmpty()) {
            return 0;
        }
        return other.get().maxCompilerPercent() - tidemark.get().maxCompilerPercent();
    }

    String target() {
        return row.target().text(row.metric()) + (isAlsoHeldToBaseline() ? " and baseline" : "");
    }

    private boolean isAlsoHeldToBaseline() {
        return row.target().kind() == Target.Kind.VALUE_AT_MOST && baselineRatio.isPresent();
    }
}
