package io.tidemark.cli.console.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.ReadsBatch;
import io.tidemark.cli.support.SelectsTopics;
import io.tidemark.core.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

final class ChangesTest {
    private final ManualClock clock = new ManualClock();
    private final Routes routes = new Routes();
    private final List<String> events = new ArrayList<>();
    private final Semaphore turn = new Semaphore(1);
    private Supplier<String> topicId = () -> "first";
    private Runnable whileRunning = () -> {};
    private Runnable afterPrinting = () -> {};
    private Runnable dropBatch = () -> {};
    private List<String> formTopics = List.of("orders");
    private List<String> commandTopics = List.of();
    private Prompt prompt = Prompt.YES;

    enum Prompt {
        NONE,
        YES,
        NAME,
        OTHER_NAME
    }

    /** Some commands have their confirmation in a mixin. */
    private static final class Shared {
        @Mixin
        private Confirmation confirmation = new Confirmation();
    }

    /** Prints its name, fails for the name "bad", and tells how it was run. */
    @Command(name = "make")
    private final class Make implements Callable<Integer>, ReadsBatch, SelectsTopics {
        @Spec
        private CommandSpec spec;

        @Parameters
        private String name;

        @Option(names = "--dry-run")
        private boolean isDryRun;

        @Mixin
        private Shared shared = new Shared();

        @Option(names = "--bootstrap", required = true)
        private String bootstrap;

        @Override
        public void onBatchDropped(Runnable listener) {
            dropBatch = listener;
        }

        @Override
        public List<String> selectedTopics() {
            return commandTopics;
        }

        @Override
        public Integer call() {
            switch (prompt) {
                case YES -> shared.confirmation.require("It costs <much>.", "not made");
                case NAME -> shared.confirmation.require(name, "Records are lost.", "not made");
                case OTHER_NAME -> shared.confirmation.require("other", "More is lost.", "not made");
                case NONE -> {}
            }
            events.add((isDryRun ? "dry run" : "run") + " at " + bootstrap);
            whileRunning.run();
            spec.commandLine().getOut().println(name);
            spec.commandLine().getErr().println("a warning");
            afterPrinting.run();
            return name.equals("bad") ? ExitCode.FAILED : ExitCode.OK;
        }
    }

    private void start(boolean areAllowed) {
        CommandRunner commands = new CommandRunner(
                word -> new CommandLine(CommandSpec.create())
                        .addSubcommand(new Make())
                        .setExecutionExceptionHandler((failure, command, parsed) -> Failures.report(failure, command)),
                () -> Map.of("--bootstrap", "b:1"));
        new Changes(areAllowed, commands, topic -> topicId.get(), clock, routes, () -> events.add("refresh"))
                .offer(
                        "make",
                        request -> new Change(
                                        Section.TOPICS,
                                        "Make",
                                        Invocation.of("make").argument(request.text("name")),
                                        Link.to("back"),
                                        Link.to("then"))
                                .withTopics(formTopics.toArray(String[]::new))
                                .withTurn(turn));
    }

    private Response post(String path, String parameters) {
        return (Response)
                routes.serve(Request.of(Request.Method.POST, path, parameters)).orElseThrow();
    }

    private String page(int id) {
        Page page = (Page) routes.serve(Request.of(Request.Method.GET, "change", "id=" + id))
                .orElseThrow();
        return Templates.render(page.template(), page.model()).replace("&#x3D;", "=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"make", "change"})
    void shouldRefuseWithoutTheFlag(String path) {
        start(false);

        assertThatThrownBy(() -> post(path, "name=a&id=1")).isInstanceOfSatisfying(CommandFailure.class, refusal -> {
            assertThat(refusal.exitCode()).isEqualTo(ExitCode.REFUSED);
            assertThat(refusal.next()).contains("--allow-changes");
        });
        assertThat(events).isEmpty();
    }

    @Test
    void shouldShowTheDryRunAndTheLineBeforeItChangesAnything() {
        start(true);

        assertThat(routes.serve(Request.of(Request.Method.GET, "make", "name=a")))
                .isEmpty();
        assertThat(post("make", "name=%3Cb%3E").headers()).containsEntry("Location", "./change?id=1");

        assertThat(page(1))
                .contains("Nothing is changed yet", "&lt;b&gt;\na warning", "id=\"apply\"")
                .contains("tidemark make &#39;&lt;b&gt;&#39; --yes --confirm-name= --bootstrap=b:1");
        assertThat(events).containsExactly("dry run at b:1");
    }

    @Test
    void shouldApplyOnceHoweverOftenItIsClicked() {
        start(true);
        post("make", "name=a");
        List<String> meanwhile = new ArrayList<>();
        whileRunning = () -> {
            post("change", "id=1");
            meanwhile.add(page(1));
        };

        post("change", "id=1");
        post("change", "id=1");

        assertThat(events).containsExactly("dry run at b:1", "run at b:1", "refresh");
        assertThat(meanwhile).singleElement().asString().contains("Running").doesNotContain("id=\"apply\"");
        assertThat(page(1)).contains("Done", "./then").doesNotContain("id=\"apply\"");
    }

    @Test
    void shouldNotApplyAfterADryRunThatFailed() {
        start(true);
        post("make", "name=bad");

        post("change", "id=1");

        assertThat(events).containsExactly("dry run at b:1");
        assertThat(page(1)).contains("The dry run failed", "./back").doesNotContain("id=\"apply\"");
    }

    @Test
    void shouldNotApplyAfterADryRunThatIsTooOld() {
        start(true);
        post("make", "name=a");
        clock.advance(Changes.MAX_AGE);
        assertThat(page(1)).contains("id=\"apply\"");

        clock.advance(Duration.ofMillis(1));
        post("change", "id=1");

        assertThat(events).containsExactly("dry run at b:1");
        assertThat(page(1)).contains("too old").doesNotContain("id=\"apply\"");
    }

    @Test
    void shouldKeepOnlyTheLastChanges() {
        start(true);
        IntStream.rangeClosed(0, Changes.MAX_KEPT).forEach(unused -> post("make", "name=a"));

        assertThatThrownBy(() -> post("change", "id=1")).hasMessageContaining("no such change");
        assertThat(page(2)).contains("id=\"apply\"");
    }

    @Test
    void shouldKeepTheErrorsAtTheEndOfALongOutput() {
        start(true);

        post("make", "name=first" + "%0Aline".repeat(Changes.MAX_LINES + 8));

        assertThat(page(1)).containsSubsequence("first\n", "… 10 more lines …\n", "a warning\n");
    }

    @Test
    void shouldShowTheWarningOnceAndAskForNoNameIfYesIsEnough() {
        start(true);
        post("make", "name=a");

        assertThat(page(1)).containsOnlyOnce("It costs &lt;much&gt;.").doesNotContain("name=\"confirm\"");
    }

    @ParameterizedTest
    @CsvSource({
        "orders, orders",
        "--yes, --yes",
        "--, --",
        "-y, -y",
        "@a, @a",
        "+a+, a",
        "a%1B%E2%80%8B, a%5Cu001b%5Cu200b"
    })
    void shouldApplyOnlyWithTheNameThatTheCommandAsksFor(String name, String typed) {
        prompt = Prompt.NAME;
        start(true);
        post("make", "name=" + name);
        assertThat(page(1)).contains("Records are lost.", "name=\"confirm\"");

        for (String wrong : List.of("", "&confirm=", "&confirm=ORDERS", "&confirm=yes")) {
            assertThat(post("change", "id=1" + wrong).headers()).containsValue("./change?id=1&mistyped=on");
        }
        assertThat(events).containsExactly("dry run at b:1");

        post("change", "id=1&confirm=" + typed);
        assertThat(events).containsExactly("dry run at b:1", "run at b:1", "refresh");
    }

    @ParameterizedTest
    @CsvSource({"NONE, YES", "NONE, NAME", "YES, NAME"})
    void shouldAskAgainIfTheCommandNeedsMoreThanItsDryRun(Prompt first, Prompt later) {
        prompt = first;
        start(true);
        post("make", "name=a");
        prompt = later;

        assertThat(post("change", "id=1&confirm=a").headers()).containsValue("./change?id=2&repeated=on");

        assertThat(events).doesNotContain("run at b:1");
        assertThat(page(2)).contains("id=\"warnings\"");
        post("change", "id=2&confirm=a");
        assertThat(events).containsOnlyOnce("run at b:1");
    }

    @Test
    void shouldNotTakeNoAnswerForTheEmptyName() {
        prompt = Prompt.NONE;
        start(true);
        post("make", "name=");
        prompt = Prompt.NAME;

        post("change", "id=1");

        assertThat(events).doesNotContain("run at b:1");
        post("change", "id=2");
        assertThat(events).contains("run at b:1");
    }

    @Test
    void shouldConfirmNoOtherNameWithOneThatLooksLikeAnOption() {
        prompt = Prompt.NAME;
        start(true);
        post("make", "name=-y");
        prompt = Prompt.OTHER_NAME;

        post("change", "id=1&confirm=-y");

        assertThat(events).doesNotContain("run at b:1");
        assertThat(page(2)).contains("More is lost.");
    }

    @Test
    void shouldNotApplyToANewTopicOfTheSameName() {
        start(true);
        post("make", "name=a");
        topicId = () -> "second";

        post("change", "id=1");

        assertThat(events).doesNotContain("run at b:1");
        assertThat(page(1)).contains("topic orders was deleted and created again");
    }

    @Test
    void shouldNotApplyIfTheTopicCannotBeChecked() {
        start(true);
        post("make", "name=a");
        topicId = () -> {
            throw new CommandFailure(ExitCode.TIMED_OUT, "no response");
        };

        post("change", "id=1");

        assertThat(events).doesNotContain("run at b:1");
        assertThat(page(1)).contains("nothing was changed: no response");
    }

    @Test
    void shouldHoldTheTurnOnlyWhileACommandRuns() {
        List<Integer> permits = new ArrayList<>();
        whileRunning = () -> permits.add(turn.availablePermits());
        start(true);

        post("make", "name=a");
        post("change", "id=1");

        assertThat(permits).containsExactly(0, 0);
        assertThat(turn.availablePermits()).isOne();
    }

    @Test
    void shouldEndACommandThatRunsOutOfMemory() {
        start(true);
        post("make", "name=a");
        whileRunning = () -> {
            throw new OutOfMemoryError();
        };

        post("change", "id=1");

        assertThat(page(1)).contains("larger heap").doesNotContain("Running");
    }

    @Test
    void shouldShowWhatACommandPrintedBeforeItRanOutOfMemory() {
        start(true);
        post("make", "name=written");
        afterPrinting = () -> {
            throw new OutOfMemoryError();
        };

        post("change", "id=1");

        assertThat(page(1)).contains("written\na warning\nthe command ran out of memory, and may have done more");
    }

    @Test
    void shouldEndTheTurnOnceTheCommandHasDroppedItsBatch() {
        List<Integer> permits = new ArrayList<>();
        whileRunning = () -> dropBatch.run();
        afterPrinting = () -> permits.add(turn.availablePermits());
        start(true);

        post("make", "name=a");
        post("change", "id=1");

        assertThat(permits).containsExactly(1, 1);
        assertThat(turn.availablePermits()).isOne();
    }

    @Test
    void shouldCheckTheTopicsThatTheCommandHasSelected() {
        formTopics = List.of();
        commandTopics = List.of("jobs");
        start(true);
        post("make", "name=a");
        topicId = () -> "second";

        post("change", "id=1");

        assertThat(events).doesNotContain("run at b:1");
        assertThat(page(1)).contains("topic jobs was deleted and created again");
    }
}
