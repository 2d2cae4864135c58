package io.tidemark.cli.console.view;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.support.Units;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which part of a long list a page shows, for the template of this name.
 *
 * @param parameter that holds the number of the page
 * @param page from 1
 */
public record Pager(Link link, String parameter, int page, int pageSize, int total) {
    /** Rows of a table on one page. */
    public static final int ROWS = 50;

    /** A page beyond the end is the last one, since lists shrink while they are shown. */
    public static Pager of(Request request, String parameter, int pageSize, int total) {
        long last = Math.max(1, (total + pageSize - 1L) / pageSize);
        int page = (int) Math.max(1, Math.min(last, request.number(parameter, 1)));
        return new Pager(request.link(), parameter, page, pageSize, total);
    }

    /** This page's part. */
    public <T> List<T> slice(List<T> all) {
        return all.subList(from(), to());
    }

    boolean isNeeded() {
        return total > pageSize;
    }

    String range() {
        return Units.count(from() + 1L) + "–" + Units.count(to()) + " of " + Units.count(total);
    }

    @Nullable
    Link previous() {
        return page > 1 ? link.with(parameter, page - 1) : null;
    }

    @Nullable
    Link next() {
        return to() < total ? link.with(parameter, page + 1) : null;
    }

    private int from() {
        return (page - 1) * pageSize;
    }

    private int to() {
        return Math.min(total, from() + pageSize);
    }
}
