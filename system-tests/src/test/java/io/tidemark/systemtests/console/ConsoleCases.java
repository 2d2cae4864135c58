package io.tidemark.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import java.util.function.Function;

/** What the nested cases of {@link ConsoleIT} share with it. */
abstract class ConsoleCases {
    final PageRules rules;
    final Browser browser;
    final ConsoleProcess console;
    final Applications applications;
    final Function<String[], String> commands;
    final Consumer<Runnable> eventually;

    /** @param eventually repeats an assertion until it holds */
    ConsoleCases(
            PageRules rules,
            ConsoleProcess console,
            Applications applications,
            Function<String[], String> commands,
            Consumer<Runnable> eventually) {
        this.rules = rules;
        this.browser = rules.browser();
        this.console = console;
        this.applications = applications;
        this.commands = commands;
        this.eventually = eventually;
    }

    void apply() {
        awaitText("#change-status", "Nothing is changed yet");
        browser.follow("Apply");
        awaitText("#change-status", "Done");
        browser.follow("Continue");
    }

    void open(String page) {
        browser.open(console.url(page));
    }

    void awaitText(String selector, String... parts) {
        eventually.accept(() -> assertThat(browser.text(selector))
                .as(() -> selector + " in: " + browser.text("main"))
                .contains(parts));
    }

    String tidemark(String command) {
        return commands.apply(command.split(" ", -1));
    }
}
