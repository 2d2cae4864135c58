package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static io.tidemark.coordination.cluster.MirrorFixture.LINK;
import static io.tidemark.coordination.cluster.MirrorFixture.add;
import static io.tidemark.coordination.cluster.MirrorFixture.change;
import static io.tidemark.coordination.cluster.MirrorFixture.dryRun;
import static io.tidemark.coordination.cluster.MirrorFixture.link;
import static io.tidemark.coordination.cluster.MirrorFixture.promote;
import static io.tidemark.coordination.cluster.TierFixture.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LinkChangeTest {
    private final ClusterFixture cluster = MirrorFixture.withLink();

    @Test
    void shouldNeedStorageFormatThree() {
        assertRefused(
                change(ClusterFixture.ofBrokers(1), new MirrorChange.CreateLink(link("a"))),
                ErrorCode.FORMAT_TOO_OLD,
                "upgrade-format");
    }

    @Test
    void shouldPushEachChangeOfALinkAndTakeARepetitionForDone() {
        MirrorChange pause = new MirrorChange.AlterLink(LINK, Optional.empty(), OptionalLong.of(5), Optional.of(true));
        for (MirrorChange each :
                List.of(new MirrorChange.CreateLink(link("a")), pause, new MirrorChange.DeleteLink("a"))) {
            assertThat(dryRun(cluster, each).writes()).isEmpty();
            assertThat(ClusterFixture.all(change(cluster, each), Command.PushChanges.class))
                    .hasSize(1);
            Decision again = change(cluster, each);
            assertThat(answer(again)).isEqualTo(new Answer.Done());
            assertThat(again.writes()).isEmpty();
        }

        TierFixture.failOver(cluster, cluster.writeCount());
        MirrorLink paused = new MirrorLink(LINK, "source-id", MirrorLink.Scope.of(".*"), 5, true);
        assertThat(ClusterUpdates.full(cluster.state(), 1).links().values()).containsExactly(paused);
        assertThat(ClusterUpdates.changes(cluster.state(), 1, new TreeMap<>(), List.of())
                        .links()
                        .values())
                .containsExactly(paused);
        assertRefused(change(cluster, new MirrorChange.CreateLink(link(LINK))), ErrorCode.POLICY_VIOLATION, "exists");
    }

    @Test
    void shouldRefuseWhatIsNoFileNameAndSenselessValues() {
        for (String name : List.of("", "..", ".a", "-a", "a/b", "a b", "a\n", "a".repeat(65))) {
            assertRefused(change(cluster, new MirrorChange.CreateLink(link(name))), ErrorCode.INVALID_REQUEST, "name");
        }
        assertRefused(
                change(
                        cluster,
                        new MirrorChange.CreateLink(
                                new MirrorLink("a", "", link("a").scope(), 0, false))),
                ErrorCode.INVALID_REQUEST,
                "cluster id");
        assertRefused(
                change(
                        cluster,
                        new MirrorChange.AlterLink(LINK, Optional.empty(), OptionalLong.of(-1), Optional.empty())),
                ErrorCode.INVALID_REQUEST,
                "negative");
        MirrorLink.Scope unknown = new MirrorLink.Scope(
                List.of(), List.of(), List.of(), false, new TreeMap<>(), 0, TierFixture.settings("no.such=1"));
        assertRefused(change(cluster, rescope(unknown)), ErrorCode.INVALID_CONFIG, "no.such");
        assertRefused(
                change(cluster, new MirrorChange.Resume("other", List.of(), false)),
                ErrorCode.INVALID_REQUEST,
                "no link other");
    }

    @Test
    void shouldBoundLinksInNumberAndSize() {
        assertRefused(
                change(cluster, rescope(MirrorLink.Scope.of("a".repeat(128 << 10)))),
                ErrorCode.POLICY_VIOLATION,
                "bytes of links");
        for (int i = 1; i < ClusterLimit.LINKS.max(); i++) {
            change(cluster, new MirrorChange.CreateLink(link("link" + i)));
        }
        assertThat(cluster.state().links()).hasSize(32);
        assertRefused(
                change(cluster, new MirrorChange.CreateLink(link("more"))), ErrorCode.POLICY_VIOLATION, "32 links");
    }

    @Test
    void shouldDeleteALinkOnlyWhenItHasNoMirror() {
        change(cluster, add(1));
        assertRefused(
                change(cluster, new MirrorChange.DeleteLink(LINK)),
                ErrorCode.POLICY_VIOLATION,
                "still has mirrors (t)");

        change(cluster, promote());
        change(cluster, new MirrorChange.DeleteLink(LINK));

        assertThat(cluster.state().links()).isEmpty();
        assertThat(cluster.partition().mirror().link()).isEqualTo(LINK);
    }

    private static MirrorChange rescope(MirrorLink.Scope scope) {
        return new MirrorChange.AlterLink(LINK, Optional.of(scope), OptionalLong.empty(), Optional.empty());
    }
}
