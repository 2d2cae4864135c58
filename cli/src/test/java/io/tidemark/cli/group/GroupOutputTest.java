package io.tidemark.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.cli.support.Output;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.PartitionLag;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class GroupOutputTest {
    private static final String ODD = "a\u001b[2J\u009b\u202e\nb";
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private static GroupDescription group(String text) {
        GroupDescription.Member member = new GroupDescription.Member(
                text,
                text,
                text,
                text,
                1,
                List.of(text),
                "",
                new TreeSet<>(List.of(FIRST, SECOND)),
                new TreeSet<>(List.of(new TopicPartition(text, 0))));
        return new GroupDescription(
                new GroupDescription.Summary(
                        text, GroupDescription.Protocol.CONSUMER, text, GroupDescription.State.RECONCILING),
                1,
                text,
                List.of(member));
    }

    private static String printed(Output.Format format, Consumer<Output> command) {
        StringWriter text = new StringWriter();
        command.accept(new Output(format, Output.Headers.HIDDEN, new PrintWriter(text), new PrintWriter(text)));
        return text.toString();
    }

    @ParameterizedTest
    @EnumSource(names = {"table", "json", "jsonl", "yaml"})
    void shouldEscapeControlCharacters(Output.Format format) {
        String text = printed(format, out -> {
            GroupDescribe.print(out, group(ODD), List.of(new GroupOffset(FIRST, "", 1, ODD, 0)), List.of());
            LagReport.print(out, List.of(LagReport.of(group(ODD), List.of())));
        });

        assertThat(text).matches("[ -~\\n]+").doesNotContain("\nb").contains("a\\u001b[2J\\u009b\\u202e");
    }

    @Test
    void shouldShowWhichMembersStillUseTheClassicProtocol() {
        GroupDescription plain = group("g");
        var guest = new GroupDescription.Member(
                "old", "", "", "", 1, List.of(), "", new TreeSet<>(), new TreeSet<>(), true);
        var mixed = new GroupDescription(
                plain.summary(), 1, "", List.of(guest, plain.members().get(0)));

        assertThat(printed(Output.Format.table, out -> GroupDescribe.print(out, mixed, List.of(), List.of())))
                .containsPattern("old .* classic .*\ng .* consumer ");
        assertThat(printed(Output.Format.json, out -> GroupDescribe.print(out, mixed, List.of(), List.of())))
                .containsOnlyOnce("\"protocol\":\"classic\"");
    }

    @Test
    void shouldShowWhichOffsetsAreCopied() {
        List<GroupOffset> own = List.of(new GroupOffset(FIRST, "", 1, "", 0));
        List<GroupOffset> copied = List.of(new GroupOffset(FIRST, "", 1, "", 0, "old"));

        assertThat(printed(Output.Format.table, out -> GroupDescribe.print(out, group("g"), own, List.of())))
                .doesNotContain("copies");
        assertThat(printed(Output.Format.table, out -> GroupDescribe.print(out, group("g"), copied, List.of())))
                .contains(" old\n", "Link old copies offsets");
        assertThat(printed(Output.Format.json, out -> GroupDescribe.print(out, group("g"), copied, List.of())))
                .contains("\"copiedBy\":\"old\"");
    }

    @Test
    void shouldKeepIdsExactInJson() {
        String json = printed(Output.Format.json, out -> GroupDescribe.print(out, group(ODD), List.of(), List.of()));

        assertThat(JsonParser.parseString(json).getAsJsonObject().get("group").getAsString())
                .isEqualTo(ODD);
    }

    @Test
    void shouldShowNoAgeWhereTheLeaderKnowsNone() {
        LagReport report = LagReport.of(group("g"), List.of(new PartitionLag(FIRST, ErrorCode.NONE, 5, 0, 12, 7, -1)));

        assertThat(report.rows().get(0)).extracting("records", "ms").containsExactly(7L, null);
    }

    @Test
    void shouldSumRecordsTakeTheOldestAgeAndMarkWhatIsUnknown() {
        LagReport report = LagReport.of(
                group("g"),
                List.of(
                        new PartitionLag(FIRST, ErrorCode.NONE, 5, 0, 12, 7, 1_500),
                        new PartitionLag(new TopicPartition("orders", 2), ErrorCode.NONE, 1, 0, 4, 3, 9_000),
                        new PartitionLag(
                                new TopicPartition("orders", 3), ErrorCode.LEADER_NOT_AVAILABLE, 8, 0, 0, 0, 0)));

        assertThat(printed(Output.Format.table, out -> LagReport.print(out, List.of(report)))
                        .replaceAll(" +", " ")
                        .lines())
                .containsExactly(
                        "g orders/0 5 12 7 1.5 g",
                        "g orders/1 - - - - g no commit",
                        "g orders/2 1 4 3 9.0 -",
                        "g orders/3 8 - - - - LEADER_NOT_AVAILABLE",
                        "g total - - 10 9.0 - excludes 2 of 4 partitions");
        assertThat(printed(Output.Format.json, out -> LagReport.print(out, List.of(report))))
                .contains("\"lagRecords\":10,\"lagMs\":9000,\"complete\":false", "\"lagRecords\":null");
        assertThat(report.failures()).isOne();
    }

    @Test
    void shouldShowAnUnknownAgeAsUnknown() {
        LagReport report = LagReport.of(group("g"), List.of(new PartitionLag(FIRST, ErrorCode.NONE, 5, 0, 12, 7, -1)));

        assertThat(printed(Output.Format.json, out -> LagReport.print(out, List.of(report))))
                .contains("\"lagRecords\":7,\"lagMs\":null,\"complete", "\"lagRecords\":7,\"lagMs\":null,\"memberId");
    }
}
