package io.tidemark.bench.groups;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Acknowledged commits per second, of groups with one member each. */
record CommitRate(Testbed testbed, Consumer<Figure> report, String system, int rounds, Duration round) {
    static final int MANY = 32;

    /** Many groups go first, because they warm up the compilers sooner. */
    void measure(Duration warmUp) throws Exception {
        testbed.balance();
        measure(GroupRow.MANY_COMMITTERS, MANY, warmUp);
        measure(GroupRow.ONE_COMMITTER, 1, warmUp.dividedBy(5));
    }

    private void measure(GroupRow row, int groups, Duration warmUp) throws Exception {
        List<Member> members = IntStream.range(0, groups)
                .mapToObj(i -> Member.start(testbed, GroupNames.first(i, "rate" + groups), "classic", Duration.ZERO))
                .toList();
        testbed.await(
                "every group to commit",
                100,
                () -> members.stream().allMatch(member -> member.checked().commits() > 0));
        testbed.sleepUntil(testbed.clock.monotonicNs() + warmUp.toNanos());
        for (int i = 0; i < rounds; i++) {
            long beganNs = testbed.clock.monotonicNs();
            long before = commits(members);
            testbed.sleepUntil(beganNs + round.toNanos());
            double perSecond = (commits(members) - before) * 1e9 / (testbed.clock.monotonicNs() - beganNs);
            report.accept(new Figure(row, system, perSecond));
        }
        Member.stop(members);
    }

    private static long commits(List<Member> members) {
        return members.stream().mapToLong(member -> member.checked().commits()).sum();
    }
}
