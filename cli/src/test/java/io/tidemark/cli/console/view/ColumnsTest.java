package io.tidemark.cli.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ColumnsTest {
    private record Item(String name, double size) {}

    private static final Columns<Item> COLUMNS = Columns.<Item>none()
            .text("Name", Item::name)
            .number("Size", Item::size)
            .unsorted("State");
    private static final List<Item> ITEMS =
            List.of(new Item("c", 1), new Item("d", Double.NaN), new Item("b", 2), new Item("a", 1));

    private static Columns.Table<String> table(String query) {
        return COLUMNS.table(Request.of(Request.Method.GET, "items", query), ITEMS, Item::name);
    }

    @ParameterizedTest
    @CsvSource({
        "'', cdba, ''",
        "sort=Name, abcd, ascending",
        "sort=Name&reverse=on, dcba, descending",
        "sort=Size, bcad, descending",
        "sort=Size&reverse=on, dcab, ascending",
        "sort=State, cdba, ''",
        "sort=other, cdba, ''"
    })
    void shouldSortStablyAndSayHow(String query, String order, String direction) {
        Columns.Table<String> table = table(query);

        assertThat(String.join("", table.rows())).isEqualTo(order);
        assertThat(table.headers().stream().map(Columns.Header::direction).collect(Collectors.joining()))
                .isEqualTo(direction);
    }

    @Test
    void shouldLinkToTheFirstPageOfTheSameSearch() {
        Columns.Table<String> table = table("q=x&page=2&sort=Name");

        assertThat(table.headers())
                .extracting(header -> String.valueOf(header.link()))
                .containsExactly("./items?q=x&sort=Name&reverse=on", "./items?q=x&sort=Size", "null");
        assertThat(Templates.render("headers", table))
                .containsOnlyOnce("aria-sort")
                .contains(">State</th>");
    }

    @Test
    void shouldMakeRowsOfOnePageOnly() {
        List<Item> made = new ArrayList<>();

        COLUMNS.table(Request.of(Request.Method.GET, "", ""), Collections.nCopies(2_000, ITEMS.get(0)), made::add);

        assertThat(made).hasSize(Pager.ROWS);
    }
}
