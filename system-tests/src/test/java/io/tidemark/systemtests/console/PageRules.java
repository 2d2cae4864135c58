package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** What holds for every page, whatever it shows. */
record PageRules(Chromium chromium, Browser browser) {
    private static final Set<String> NAMED_ROLES = Set.of(
            "link",
            "button",
            "textbox",
            "searchbox",
            "spinbutton",
            "combobox",
            "checkbox",
            "radio",
            "progressbar",
            "image",
            "DisclosureTriangle");

    /** Checks the page that the browser shows now. */
    void check() {
        String page = browser.run("return document.title").toString();
        assertThat(unnamedControls()).as("controls without a name in %s", page).isEmpty();
        assertThat(markupOf(".scroll:not([tabindex='0'][role=region][aria-label]), [onerror], main :is(img, script)"))
                .as("scrolling areas that a keyboard cannot use, or users' markup, in %s", page)
                .isEmpty();
        assertThat(wordlessStates()).as("states without a word in %s", page).isEmpty();
        assertThat(page + browser.run("return document.body.textContent"))
                .as("control, bidirectional or invisible characters in %s", page)
                .doesNotContainPattern("[\\p{Cc}\\p{Cf}&&[^\\n]]");
        assertThat(otherOrigins()).as("other hosts in %s", page).isEmpty();
        assertThat(new LayoutRules(browser).faults())
                .as("the layout of %s", page)
                .isEmpty();
    }

    /** By the names that Chromium gives to a screen reader. */
    private List<Map<?, ?>> unnamedControls() {
        List<?> nodes = (List<?>)
                chromium.devTools("Accessibility.getFullAXTree", Map.of()).get("nodes");
        List<Map<?, ?>> controls = nodes.stream()
                .<Map<?, ?>>map(node -> (Map<?, ?>) node)
                .filter(node -> NAMED_ROLES.contains(value(node, "role")))
                .toList();
        assertThat(controls).isNotEmpty();
        return controls.stream().filter(node -> value(node, "name").isBlank()).toList();
    }

    private static String value(Map<?, ?> node, String property) {
        return node.get(property) instanceof Map<?, ?> found && found.get("value") instanceof String text ? text : "";
    }

    private List<String> markupOf(String selector) {
        return browser.strings("return [...document.querySelectorAll(arguments[0])].map(e => e.outerHTML)", selector);
    }

    /** These are the classes that give a colour. A drawing may use them beside a text. */
    private List<String> wordlessStates() {
        return browser.strings("""
                return [...document.querySelectorAll('.status, .replica, .good, .neutral, .busy, .warning, .bad')]
                  .filter(e => !e.closest('svg') && e.checkVisibility() && !e.innerText.trim())
                  .map(e => e.outerHTML)""");
    }

    /** Of what the page has requested, and of what it could request or lead to. */
    private List<String> otherOrigins() {
        return browser.strings("""
                const named = ['href', 'src', 'action', 'formaction']
                  .flatMap(name => [...document.querySelectorAll(`[${name}]`)].map(e => e.getAttribute(name)));
                return [...performance.getEntriesByType('resource').map(entry => entry.name), ...named]
                  .filter(address => new URL(address, location).origin !== location.origin)""");
    }
}
