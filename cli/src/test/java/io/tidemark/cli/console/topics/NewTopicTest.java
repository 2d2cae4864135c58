package io.tidemark.cli.console.topics;

import static io.tidemark.cli.console.topics.Examples.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.console.web.Templates;
import org.junit.jupiter.api.Test;

/** The form for a new topic. */
final class NewTopicTest {
    private static Change post(String form) {
        return NewTopic.change(Request.of(Request.Method.POST, NewTopic.PATH, form));
    }

    @Test
    void shouldMakeAnOptionOfEachFieldAndEachLineOfSettings() {
        Change change = post("name=+orders&partitions=6&replication=3"
                + "&settings=retention.ms+%3D+5%0D%0A+%0D%0Acleanup.policy%3Dcompact,delete%0D%0A--if-not-exists");

        assertThat(change.command().command()).containsExactly("topic", "create");
        assertThat(change.command().arguments()).containsExactly("orders");
        assertThat(change.command().options())
                .containsExactly(
                        "--partitions=6",
                        "--replication-factor=3",
                        "--config=retention.ms=5",
                        "--config=cleanup.policy=compact,delete",
                        "--config=--if-not-exists");
        assertThat(change.then()).isEqualTo(Section.topic("orders"));
    }

    @Test
    void shouldLeaveBlankFieldsToTheCluster() {
        assertThat(post("name=orders&partitions=&replication=&settings=")
                        .command()
                        .options())
                .isEmpty();
    }

    @Test
    void shouldKeepWhatWasTypedOnTheWayBack() {
        String back = post("name=a+b&partitions=6&settings=x%0A%3C/textarea%3E")
                .back()
                .toString();

        assertThat(back).startsWith("./" + NewTopic.PATH + "?");
        assertThat(Templates.render(
                        "topic-new", NewTopic.of(get(NewTopic.PATH, back.substring(back.indexOf('?') + 1)), true)))
                .contains("value=\"a b\"", "value=\"6\"", ">x\n&lt;/textarea&gt;</textarea>");
    }

    @Test
    void shouldHaveNoFormUnlessChangesAreAllowed() {
        assertThat(Templates.render("topic-new", NewTopic.of(get(NewTopic.PATH, ""), false)))
                .contains("--allow-changes")
                .doesNotContain("<form");
    }
}
