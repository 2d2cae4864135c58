package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.serde.SchemaOptions;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.ErrorCode;
import io.tidemark.registry.TestRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class SendFormsTest {
    private static Request posted(String fields) {
        return Request.of(Request.Method.POST, "", "topic=orders&" + fields);
    }

    private static ProduceForm form(String... consoleOptions) {
        SchemaOptions options = CommandLine.populateCommand(new SchemaOptions(), consoleOptions);
        return new ProduceForm(options, options.open());
    }

    @Test
    void shouldSendWhatWasTypedWithoutTheBrowsersCarriageReturns() {
        Request typed = posted("key= k&value=\r\n a\r\nb \r\n&headers=a=1=2\r\n\r\na\r\n&partition=2");

        assertThat(form().command(typed).options())
                .containsExactly("--key= k", "--value=\n a\nb \n", "--header=a=1=2", "--header=a", "--partition=2");
        assertThat(Templates.render("record-produce", form().view(typed, true)))
                .contains(">\n\r\n a\r\nb \r\n</textarea>");
    }

    @Test
    void shouldTellATombstoneFromAnEmptyValue() {
        assertThat(form().command(posted("key=&value=")).options()).containsExactly("--value=");
        assertThat(form().command(posted("key=7&key-as=int64&value=hidden&value-as=null"))
                        .options())
                .containsExactly("--key=7", "--key-format=int64", "--tombstone");
    }

    @Test
    void shouldTakeFilesAndAddressesOnlyFromTheConsolesOptions(@TempDir Path directory) throws IOException {
        Path schema = Files.writeString(directory.resolve("count.avsc"), "\"long\"");
        try (TestRegistry registry = new TestRegistry()) {
            ProduceForm form = form("--registry=" + registry.url(), "--value-schema=" + schema);
            String fields = "value=1&registry=other&value-schema=other&value-as=";

            assertThat(form.command(posted(fields + "subject")).options())
                    .contains("--value-subject=orders-value", "--registry=" + registry.url())
                    .noneMatch(word -> word.contains("other"));
            assertThat(form.command(posted(fields + "file")).options())
                    .containsExactly("--value=1", "--value-schema=" + schema);
            for (String format : List.of("subject", "file", schema.toString())) {
                assertThatThrownBy(() -> form().command(posted(fields + format)))
                        .hasMessageContaining("no format");
            }
        }
    }

    @Test
    void shouldNotSendAgainFromANewTopicOfTheSameName() {
        Metadata.Topic orders = new Metadata.Topic("orders", ErrorCode.NONE, "new", new TreeMap<>(), new TreeMap<>());
        Sample<Metadata> metadata = Sample.of(
                "the topics",
                new Metadata("cluster", 1, 1, 1, new TreeMap<>(), new TreeMap<>(Map.of("orders", orders))),
                0);
        String fields = "partition=1&offset=7&to=jobs&id=";

        assertThat(ResendForm.change(posted(fields + "new"), metadata).command())
                .isEqualTo(Invocation.of("produce").argument("jobs").flag("--copy-from=orders/1/7"));
        assertThat(ResendForm.change(posted(fields + "new"), metadata).topics()).containsExactly("orders", "jobs");
        assertThatThrownBy(() -> ResendForm.change(posted(fields + "old"), metadata))
                .hasMessageContaining("deleted and created again");
    }

    @Test
    void shouldOfferASubjectFirstAndKeepTheChoiceOfText() throws IOException {
        Request fresh = Request.of(Request.Method.GET, "", "topic=orders");
        try (TestRegistry registry = new TestRegistry()) {
            ProduceForm form = form("--registry=" + registry.url());

            assertThat(selected(form, fresh)).containsExactly("Text", "JSON for a subject");
            assertThat(selected(form, posted("value-as="))).containsExactly("Text", "Text");
            assertThat(selected(form(), fresh)).containsExactly("Text", "Text");
        }
    }

    private static List<String> selected(ProduceForm form, Request request) {
        return form.view(request, true).inputs().stream()
                .flatMap(input -> input.formats().stream())
                .filter(Choice::isSelected)
                .map(Choice::label)
                .toList();
    }
}
