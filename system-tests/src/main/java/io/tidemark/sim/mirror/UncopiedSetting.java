package io.tidemark.sim.mirror;

import io.tidemark.sim.mirror.kafka.KafkaModel;
import io.tidemark.sim.plan.MirrorFault;
import java.util.Optional;

/** The source keeps its records by a setting that the mirror cannot have. That must block a promotion (M3), and survive a failover (M6). */
final class UncopiedSetting {
    /** One that may have begun before the faults ended, and a whole one with its second reading. */
    private static final int ROUNDS = 3;

    private final Link link;
    private final LinkOperator operator;
    private final KafkaModel source;

    UncopiedSetting(Link link, LinkOperator operator, KafkaModel source) {
        this.link = link;
        this.operator = operator;
        this.source = source;
    }

    /** The settings cannot be read, the policy is unknown here, or the controller refuses it for a tiered topic. */
    void begin() {
        boolean isReadable = link.cluster().world().fork("uncopied setting").oneIn(2);
        source.keepAllBy(isReadable ? Optional.of(link.isTiered() ? "compact" : "none") : Optional.empty());
        var _ = operator.act(MirrorFault.Action.PROMOTE);
        link.cluster().world().afterEach(() -> {
            if (operator.hasPromoted()) {
                throw MirrorRule.M3.violation(
                        "the topic is promoted without the setting by which its source keeps records");
            }
        });
    }

    /**
     * To be called when the link has settled; lets time pass. The mirror's earlier retention is so short that {@link CopiedLog} and
     * {@link Comparison} would see it delete records.
     */
    void failOver() {
        link.cluster().run(MirrorWorkload.TIMES.sync().multipliedBy(ROUNDS));
        if (link.followsItsSource()) {
            link.counts().add(MirrorCoverage.UNPROTECTED_FAILOVERS);
            var _ = source.network().cut();
            operator.failOverInstead();
        }
    }
}
