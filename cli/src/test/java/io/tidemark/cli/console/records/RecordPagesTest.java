package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Reply;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.cli.serde.Serdes;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Header;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RecordPagesTest {
    private final MemoryTopic topic = new MemoryTopic();
    private final ManualClock clock = new ManualClock();
    private final Routes routes = new Routes();
    private final SortedMap<String, Metadata.Topic> topics = new TreeMap<>();

    @BeforeEach
    void addRoutes() {
        addRoutes(false);
    }

    private void addRoutes(boolean allowsChanges) {
        Metadata metadata = new Metadata("cluster", 1, 1, 1, new TreeMap<>(), topics);
        new RecordPages(
                        topic::open,
                        Serdes.none(),
                        allowsChanges,
                        () -> Sample.of("the topics", metadata, 0),
                        clock,
                        Runnable::run,
                        Duration.ZERO)
                .addTo(routes);
    }

    private Reply serve(Request.Method method, String link) {
        String[] parts = link.replaceFirst("^\\./", "").split("\\?", 2);
        return routes.serve(Request.of(method, parts[0], parts[1])).orElseThrow();
    }

    private String redirect(Request.Method method, String link) {
        return ((Response) serve(method, link)).headers().get("Location");
    }

    private String html(String link) {
        Page page = (Page) serve(Request.Method.GET, link);
        return Templates.render(page.template(), page.model());
    }

    private String search(String link) {
        return html(redirect(Request.Method.GET, link));
    }

    /** The address before the first text that begins with the label. */
    private static String link(String html, String label) {
        Matcher found = Pattern.compile("(?:href|action)=\"([^\"]*)\"[^>]*>(?:<button[^>]*>)?" + label)
                .matcher(html);
        assertThat(found.find()).as("%s in %s", label, html).isTrue();
        return found.group(1).replace("&amp;", "&").replace("&#x3D;", "=");
    }

    @Test
    void shouldNotSearchAgainWhenThePageIsRefreshed() {
        topic.partition(0).add(3);
        String address = redirect(Request.Method.GET, "records?topic=orders&key=key-1&text=");

        assertThat(html(address))
                .contains("1 matching record, newest first", "value-1", "Read 3 records")
                .doesNotContain("value-2");
        assertThat(html(address)).contains("Done");
        assertThat(topic.extents).isOne();
        assertThat(html(address.replace("key-1", "key-2")))
                .contains("does not have this search")
                .doesNotContain("value-1");
    }

    @Test
    void shouldLeadToTheNextPage() {
        topic.partition(0).add(Query.MAX_MATCHES + 1);

        String second = search(link(search("records?topic=orders"), "Older records"));

        assertThat(second).contains("id=\"record-0-0\"").doesNotContain("id=\"record-0-1\"", "Older records");
    }

    @Test
    void shouldKeepWhatWasTypedAndNameTheMistake() {
        assertThat(html("records?topic=orders&from=time&time=yesterday&key=abc"))
                .contains("time must be an age", "value=\"yesterday\"", "value=\"abc\"", "value=\"time\" selected");
        assertThat(html("records?topic=orders&from=offset")).contains("offset must be a whole number from 0");
        assertThat(html("records?topic=orders&partition=-1")).contains("partition must be");
        assertThat(html("records?topic=orders&from=middle")).contains("from must be");
        assertThat(html("records?topic=orders&text=" + "x".repeat(1_025)))
                .contains("text has more than 1,024 characters");
        assertThat(topic.extents).isZero();
    }

    @Test
    void shouldReadTimesAsThePageAndTheCommandLineWriteThem() {
        long timeMs = clock.wallMs() - 300_000;
        for (String time : List.of(
                RecordRow.time(timeMs),
                RecordRow.time(timeMs) + " UTC",
                "2024-01-01 00:55 %2B01:00",
                "-5m",
                "@" + timeMs,
                "2024-01-01T00:55%2B01:00")) {
            assertThat(MemoryTopic.query("time=" + time).start().position())
                    .as(time)
                    .isEqualTo(LogPosition.atTime(timeMs));
        }
    }

    @Test
    void shouldKeepUsersTextAsText() {
        String text = "<img src=x>\u202e\u001b[31m{{topic}}";
        topic.partition(0)
                .add(0, text, text, new Header(text, MemoryTopic.bytes(text)))
                .add(1, null, "{\"<img>\":\"\u202e\"}");

        assertThat(search("records?topic=orders"))
                .doesNotContain("<img", "\u202e", "\u001b")
                .contains(
                        "&gt;\\u202e\\u001b[31m{{topic}}",
                        "<b>&quot;&lt;img&gt;&quot;</b>",
                        "<span class=\"tag\">null</span>");
    }

    @Test
    void shouldShowProgressAndStopAndContinue() {
        topic.partition(0).add(1_000);
        topic.beforeEachCall = () -> clock.advance(Search.IDLE_AFTER.dividedBy(5));
        String running = search("records?topic=orders&text=absent");
        assertThat(running).contains("Searching").containsPattern("<progress max=\"100\" value=\"[1-9]\"");

        String stopped = html(redirect(Request.Method.POST, link(running, "Stop")));
        assertThat(stopped).contains("Stopped", "Nothing was found before the search stopped.");

        topic.beforeEachCall = () -> {};
        assertThat(html(redirect(Request.Method.POST, link(stopped, "Continue"))))
                .contains("Done", "Read 1,000 records", "No record matches.")
                .doesNotContain("<progress");
    }

    @Test
    void shouldShowMoreOfOneRecordAndDownloadAllOfIt() {
        String value = "v".repeat(100_000);
        topic.partition(0).add(0, null, value).gap(1);
        String list = search("records?topic=orders");
        String download = link(list, "Download");

        assertThat(list).contains("Only the first 2.0 kB").hasSizeLessThan(10_000);
        assertThat(search(link(list, "Open this record"))).contains("Only the first 65.5 kB", "id=\"record-0-0\" open");
        assertThat(((Response) serve(Request.Method.GET, download)).body()).isEqualTo(MemoryTopic.bytes(value));
        assertThatThrownBy(() -> serve(Request.Method.GET, download.replace("offset=0", "offset=1")))
                .hasMessage("partition 0 of orders has no record with a value at offset 1");
        topic.id = "second";
        assertThatThrownBy(() -> serve(Request.Method.GET, download)).hasMessageContaining("deleted and created again");
        assertThat(topic.openSources).isZero();
    }

    @Test
    void shouldShowAndFindWhatIsDecodedAndTheBytesOnRequest() {
        topic.partition(0).add(0, "\0\0\1\0", "\0\0\0\0\0\0\4\1").add(1, "\0\0\1\1", "short");
        String formats = "records?topic=orders&keys=int32&values=int64";

        String found = search(formats + "&key=256");

        assertThat(found).contains("1 matching record", "<code>1025</code>", ">int64</span>", "\"int64\" selected");
        assertThat(search(formats + "&text=102")).contains("1 matching record", "1 record could not be decoded");
        assertThat(search(formats + "&key=0x00000101")).contains("Not decoded: ", "<code>short</code>");
        assertThat(search(link(found, "Open this record"))).contains("<code>256</code>", "<code>1025</code>");
        assertThat(search(link(found, "Raw bytes"))).contains("<code>00 00 01 00</code>");
    }

    @Test
    void shouldNotSayThatNothingMatchesIfRecordsHaveNoReadableFields() {
        topic.partition(0).add(0, null, "{\"id\":1}").add(1, null, "\2\6tea").add(2, "deleted", null);

        assertThat(search("records?topic=orders&field=id=1")).contains("1 matching record", "matches may be missing");
        assertThat(search("records?topic=orders&field=id=2"))
                .contains("but 1 of 3 records could not be decoded", "Partition 0, offset 1")
                .doesNotContain("No record matches");
    }

    @Test
    void shouldTakeOnlyTheFormatsThatItOffers() {
        for (String format : List.of("order.avsc", "@order.avsc", "registry", "bare")) {
            assertThat(html("records?topic=orders&values=" + format)).contains("values must be one of auto, raw");
        }
        assertThat(html("records?topic=orders&field=lines[")).contains("field: ");
        assertThat(topic.extents).isZero();
    }

    @Test
    void shouldExportOnePageOrAll() {
        topic.partition(0).add(Query.MAX_MATCHES + 2);
        String second = search(link(search("records?topic=orders"), "Older records"));

        String page = link(second, "JSON lines");
        String all = link(second.substring(second.indexOf("Export all pages")), "JSON lines");

        assertThat(ExportTest.offsets((Response) serve(Request.Method.GET, page)))
                .containsExactly(1L, 0L);
        assertThat(ExportTest.offsets((Response) serve(Request.Method.GET, all)))
                .hasSize(Query.MAX_MATCHES + 2);
        topic.partition(0).records.remove(1L);
        assertThatThrownBy(() -> serve(Request.Method.GET, page)).hasMessageContaining("have been removed");
        topic.id = "second";
        assertThatThrownBy(() -> serve(Request.Method.GET, page)).hasMessageContaining("deleted and created again");
        assertThat(topic.openSources).isZero();
    }

    @Test
    void shouldOfferTheSourceOfADeadLetterOnlyIfItHasTheRecord() {
        List<Header> headers = new ArrayList<>(Collections.nCopies(20, new Header("own", null)));
        Map.of("topic", "jobs", "partition", "2", "offset", "7")
                .forEach((name, text) -> headers.add(new Header("__dlq.errors." + name, MemoryTopic.bytes(text))));
        topic.partition(0).add(0, "key", "job", headers.toArray(Header[]::new));
        topic.partition(1).add(0, null, null, headers.toArray(Header[]::new));
        assertThat(search("records?topic=orders")).doesNotContain("Send again", "Produce a record");
        addRoutes(true);

        String empty = search("records?topic=orders&partition=1");

        assertThat(link(search("records?topic=orders&partition=0"), "Send again"))
                .contains("source=jobs");
        assertThat(link(empty, "Send again")).contains("tombstone=on").doesNotContain("jobs");
        assertThat(link(empty, "Open the original")).isEqualTo("./records?topic=jobs&partition=2&from=record&offset=7");
    }

    @Test
    void shouldOfferOnePageOfManyTopics() {
        assertThat(html("records?")).contains("There are no topics");
        for (int i = 0; i < 2_000; i++) {
            topics.put(
                    "topic-" + i,
                    new Metadata.Topic("topic-" + i, ErrorCode.NONE, "id", new TreeMap<>(), new TreeMap<>()));
        }

        assertThat(html("records?")).contains("1–50 of 2,000").hasSizeLessThan(20_000);
        assertThat(link(html("records?find=C-1999"), "topic-")).isEqualTo("./records?topic=topic-1999");
    }
}
