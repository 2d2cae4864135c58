package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.support.Survey;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.mirror.MirrorCheck;
import io.tidemark.model.mirror.MirrorCheck.Estimate;
import io.tidemark.model.mirror.MirrorCheck.Finding;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class CheckReportTest {
    private final Survey<MirrorCheck> reach = new Survey<>(new TreeMap<>(), new TreeMap<>());
    private final Survey<BrokerReplicas> disks = new Survey<>(new TreeMap<>(), new TreeMap<>());

    CheckReportTest() {
        for (int id = 1; id <= 2; id++) {
            reach.responses().put(id, check("abc", 0, 0));
            List<BrokerReplicas.Directory> onOneDisk = List.of(
                    new BrokerReplicas.Directory("/a", 900, 500, false),
                    new BrokerReplicas.Directory("/b", 900, 500, false));
            disks.responses().put(id, new BrokerReplicas(id, onOneDisk, List.of()));
        }
    }

    private static MirrorCheck check(String clusterId, long diskBytes, long largest, Finding... findings) {
        return new MirrorCheck(clusterId, 7, 14, new Estimate(300, diskBytes, 0, largest, 100, 3), List.of(findings));
    }

    private CheckReport report(MirrorCheck check) {
        return CheckReport.of("old", reach, Optional.of(check), disks);
    }

    private Verdict ofDisk(long diskBytes, long largest) {
        return report(check("abc", diskBytes, largest)).check().findings().stream()
                .filter(each -> each.area().equals("disk"))
                .findFirst()
                .orElseThrow()
                .verdict();
    }

    @Test
    void shouldKeepWhatIsUnknownApartFromWhatIsFineAndPassWithWarnings() {
        CheckReport report = report(check(
                "abc",
                600,
                100,
                new Finding(Verdict.WARNING, "settings", "x has no effect here", List.of("a", "b"), 7),
                new Finding(Verdict.UNKNOWN, "quotas", "denied")));

        assertThat(report.isOk()).isTrue();
        assertThat(String.join("\n", report.lines())).isEqualTo("""
                source old is cluster abc; topics: 7, partitions: 14
                to copy: 300 B
                time: about 3 s, at 100 B/s for each broker, without what producers add meanwhile

                Warnings:
                  settings: x has no effect here
                      a
                      b
                      and 5 more

                Not found out:
                  quotas: denied

                Fine:
                  brokers: each live broker has the file, and reaches every broker of the source
                  disk: the replicas need 600 B, and 1.0 kB are free

                blockers: 0, warnings: 1, not found out: 1""");
    }

    @Test
    void shouldCompareTheNeedWithWhatIsFree() {
        assertThat(ofDisk(900, 100)).isEqualTo(Verdict.WARNING);
        assertThat(ofDisk(1_001, 100)).isEqualTo(Verdict.BLOCKER);
        assertThat(ofDisk(600, 501)).isEqualTo(Verdict.BLOCKER);
        assertThat(ofDisk(-1, -1)).isEqualTo(Verdict.UNKNOWN);
        disks.silent().put(3, "no response");
        assertThat(ofDisk(1, 1)).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void shouldFailIfABrokerLacksTheFileOrNamesAnotherCluster() {
        reach.silent().put(3, "no file old.properties");
        reach.responses().put(2, check("xyz", 0, 0));
        CheckReport report = report(check("abc", 1, 1));

        assertThat(report.isOk()).isFalse();
        assertThat(report.lines())
                .containsSequence("  brokers: no file old.properties", "      broker 3")
                .containsSequence(
                        "  brokers: the brokers' files name different clusters; these name xyz", "      broker 2");
    }
}
