package io.tidemark.cli.console.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Tidemark;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.web.Templates;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** The forms become commands that the command line knows. */
final class PlanFormTest {
    private static PlanForm form(String query) {
        return new PlanForm(Fixtures.request(query));
    }

    private static CommandSpec parsed(Invocation invocation) {
        String[] words = Stream.of(invocation.command(), invocation.arguments(), invocation.options())
                .flatMap(List::stream)
                .toArray(String[]::new);
        return Tidemark.commandLine("reassign")
                .parseArgs(words)
                .subcommand()
                .subcommand()
                .commandSpec();
    }

    @Test
    void shouldOfferEveryGoalOfTheCommand() {
        String[] help = parsed(form("goal=leaders").command()).usageMessage().description();

        assertThat(Arrays.stream(help)
                        .filter(line -> line.startsWith("  "))
                        .map(line -> line.strip().split(" ", 2)[0]))
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(Goal.values()).map(Goal::word).toList());
    }

    @Test
    void shouldPassEveryFieldAsAnOptionOfTheCommand() {
        Invocation command = form("goal=add-broker&add-broker=4&topics=a.*&exclude=ab&max-moves=7&max-bytes=1GB"
                        + "&objective=count&disk-limit=80&allow-rack-reduction=on")
                .command();

        assertThat(command.arguments()).containsExactly("add-broker", "4");
        assertThat(command.options())
                .containsExactly(
                        "--topics=a.*",
                        "--exclude=ab",
                        "--max-moves=7",
                        "--max-bytes=1GB",
                        "--objective=count",
                        "--disk-limit=80",
                        "--allow-rack-reduction");
        assertThat(parsed(command).name()).isEqualTo("plan");
    }

    @Test
    void shouldIgnoreTheHiddenFieldsOfOtherGoals() {
        String hidden = "&decommission=2&objective=load&allow-rf-reduction=on&topics=+";

        Invocation leaders = form("goal=leaders" + hidden).command();
        Invocation decommission = form("goal=decommission" + hidden).command();

        assertThat(leaders.arguments()).containsExactly("leaders");
        assertThat(leaders.options()).isEmpty();
        assertThat(decommission.options()).containsExactly("--allow-rf-reduction");
    }

    @Test
    void shouldSplitArgumentsOnlyAtSpacesBetweenThem() {
        assertThat(form("goal=move&move=+a/0+%3D+1,+2++a/1%3D3+").command().arguments())
                .containsExactly("move", "a/0=1,2", "a/1=3");
    }

    @Test
    void shouldTellPlansOfOneGoalApartInAShortLine() {
        assertThat(form("goal=decommission&decommission=2&topics=a.*").detail()).isEqualTo("2 --topics=a.*");
        assertThat(form("goal=move&move=" + "a/0%3D1+".repeat(1_000)).detail()).hasSize(PlanForm.MAX_DETAIL + 1);
    }

    @Test
    void shouldRollBackAndApplyUnderTheChosenRules() {
        PlanForm form = form("rollback=r-1&allow-rack-reduction=on");
        ApplyForm pace = new ApplyForm(Fixtures.request("batch=2&moves-per-broker=1&window=22:00-06:00&force=on"));

        Invocation apply = form.withRules(pace.command(Path.of("p.json")));

        assertThat(parsed(form.command()).name()).isEqualTo("rollback");
        assertThat(form.command().options()).containsExactly("--allow-rack-reduction");
        assertThat(parsed(apply).name()).isEqualTo("apply");
        assertThat(apply.options())
                .containsExactly(
                        "--file=p.json",
                        "--throttle=50MB",
                        "--batch=2",
                        "--moves-per-broker=1",
                        "--window=22:00-06:00",
                        "--force",
                        "--allow-rack-reduction");
    }

    @Test
    void shouldShowTheCommandsDefaultsInEmptyFields() {
        CommandSpec plan = parsed(form("goal=leaders").command());

        String html = Templates.render("plan-form", form(""));

        for (String name : List.of("max-moves", "disk-limit")) {
            Object value = plan.findOption("--" + name).getValue();
            assertThat(html).contains("name=\"" + name + "\" value=\"\" placeholder=\"" + value + "\"");
        }
    }

    @Test
    void shouldSteerByCommandsThatHaveADryRun() {
        List<Invocation> commands = List.of(
                Steering.pause(Fixtures.request("id=r-1&hard=on")).command(),
                Steering.resume(Fixtures.request("id=r-1")).command(),
                Steering.throttle(Fixtures.request("id=r-1&throttle=+5MB&force=on"))
                        .command(),
                Steering.cancel(Fixtures.request("id=r-1")).command(),
                Steering.cancel(Fixtures.request("id=r-1&partition=orders/3")).command());

        assertThat(commands)
                .map(each -> parsed(each.flag("--dry-run")).name() + each.arguments() + each.options())
                .containsExactly(
                        "pause[r-1][--hard]",
                        "resume[r-1][]",
                        "throttle[r-1, 5MB][--force]",
                        "cancel[r-1][]",
                        "cancel[orders/3][]");
    }
}
