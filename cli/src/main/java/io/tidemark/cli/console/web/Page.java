package io.tidemark.cli.console.web;

import io.tidemark.cli.console.sample.Sample;
import java.util.List;

/**
 * A page without the layout. The browser requests it again every second, so building it must be quick and change nothing.
 *
 * @param template a name for {@link Templates}
 * @param basis what it shows; the layout tells of each sample that is old, failed or refused
 */
public record Page(Section section, String title, String template, Object model, List<Sample<?>> basis)
        implements Reply {
    public static Page of(Section section, String title, String template, Object model, Sample<?>... basis) {
        return new Page(section, title, template, model, List.of(basis));
    }

    /** With nothing but a title and a sentence. */
    public static Page message(Section section, String title, String text, Sample<?>... basis) {
        return of(section, title, "message", new Message(title, text), basis);
    }

    /** For a page whose data is not there; the layout gives the reason. */
    public static Page withoutData(Section section, String title, Sample<?>... basis) {
        return message(section, title, "There is nothing to show yet.", basis);
    }

    private record Message(String title, String text) {}
}
