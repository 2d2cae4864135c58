package io.tidemark.tiering.write;

import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Writer;
import java.util.List;
import java.util.Optional;

/**
 * Which objects a writer may delete after it has confirmed a manifest (R3). Every later manifest names only what this one does, and what was
 * put after it. Pure.
 *
 * @param firstLiveNumber the writer's parts and pages from this number on may still be committed
 * @param areClaimsOld the writer's own claim is older than any call that may still be listing, so it fences in the place of lower ones
 */
record Garbage(Manifest confirmed, long firstLiveNumber, boolean areClaimsOld, SafetyRules rules) {
    boolean has(MetaName name) {
        boolean isSuperseded =
                name.isClaim() ? areClaimsOld && own().isAbove(name.writer()) : name.compareTo(confirmed.name()) < 0;
        return isSuperseded && covers(name.writer());
    }

    /** Whether the object is garbage unless the manifest, or the page that {@link #listing} gives, names it. */
    boolean mayHave(DataName name) {
        boolean isEarlier =
                name.writer().equals(own()) ? name.number() < firstLiveNumber : own().isAbove(name.writer());
        return isEarlier && covers(name.writer()) && !names(confirmed.extents(), name);
    }

    /** The page that would name the object. */
    Optional<Extent> listing(DataName name) {
        return Extent.holding(confirmed.extents(), name.baseOffset())
                .filter(entry -> entry.isPage() && !name.isPage() && entry.baseOffset() <= name.baseOffset());
    }

    static boolean names(List<Extent> extents, DataName name) {
        return Extent.holding(extents, name.baseOffset())
                .filter(extent -> extent.name().equals(name))
                .isPresent();
    }

    private boolean covers(Writer writer) {
        return writer.equals(own()) || rules.keeps(SafetyRule.SWEEP_COVERS_LOWER_WRITERS);
    }

    private Writer own() {
        return confirmed.name().writer();
    }
}
