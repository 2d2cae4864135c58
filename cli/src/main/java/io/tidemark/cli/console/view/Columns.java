package io.tidemark.cli.console.view;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The columns of a page's main table, which the parameters {@code sort}, {@code reverse} and {@code page} order and cut. Immutable. */
public final class Columns<T> {
    private final List<Column<T>> columns;

    private record Column<T>(
            String label, boolean isNumber, @Nullable Comparator<T> order) {}

    /** One page of rows; {@code headers} is for the template {@code headers}. */
    public record Table<R>(List<Header> headers, List<R> rows, Pager pager) {}

    /**
     * The head of a column.
     *
     * @param link sorts by it; null if nothing does
     * @param direction as {@code aria-sort} takes it; empty unless the table is sorted by it
     */
    public record Header(
            String label, boolean isNumber, @Nullable Link link, String direction) {}

    private Columns(List<Column<T>> columns) {
        this.columns = columns;
    }

    public static <T> Columns<T> none() {
        return new Columns<>(List.of());
    }

    /** Sorts ascending at first. */
    public <V extends Comparable<V>> Columns<T> text(String label, Function<T, V> value) {
        return plus(new Column<>(label, false, Comparator.comparing(value)));
    }

    /** Sorts descending at first. NaN, for what is not known, is the smallest. */
    public Columns<T> number(String label, ToDoubleFunction<T> value) {
        // Negated rather than reversed, because NaN compares as the largest.
        return plus(new Column<>(label, true, Comparator.comparingDouble(item -> -value.applyAsDouble(item))));
    }

    public Columns<T> unsorted(String label) {
        return plus(new Column<>(label, false, null));
    }

    private Columns<T> plus(Column<T> column) {
        List<Column<T>> more = new ArrayList<>(columns);
        more.add(column);
        return new Columns<>(more);
    }

    /**
     * Only the items of the page are made into rows.
     *
     * @param items in the order that they have unless a column is chosen, and among equals
     */
    public <R> Table<R> table(Request request, Collection<T> items, Function<T, R> row) {
        List<T> sorted = new ArrayList<>(items);
        List<Header> headers = new ArrayList<>();
        boolean isReversed = request.flag("reverse");
        for (Column<T> column : columns) {
            Comparator<T> order = column.order;
            boolean isChosen = order != null && column.label.equals(request.text("sort"));
            if (order != null && isChosen) {
                sorted.sort(isReversed ? order.reversed() : order);
            }
            Link link = request.link()
                    .without("page")
                    .with("sort", column.label)
                    .with("reverse", isChosen && !isReversed ? "on" : "");
            String direction = column.isNumber == isReversed ? "ascending" : "descending";
            headers.add(
                    new Header(column.label, column.isNumber, order == null ? null : link, isChosen ? direction : ""));
        }
        Pager pager = Pager.of(request, "page", Pager.ROWS, sorted.size());
        return new Table<>(headers, pager.slice(sorted).stream().map(row).toList(), pager);
    }
}
