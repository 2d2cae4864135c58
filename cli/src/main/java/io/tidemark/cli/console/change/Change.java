package io.tidemark.cli.console.change;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;

/**
 * What a form asks for.
 *
 * @param title such as "Create topic orders"
 * @param command one that has {@code --dry-run}, and that ends without waiting for long work
 * @param back the page of the form
 * @param then the page that shows the effect
 */
public record Change(Section section, String title, Invocation command, Link back, Link then) {}
