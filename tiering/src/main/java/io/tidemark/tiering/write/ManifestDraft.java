package io.tidemark.tiering.write;

import io.tidemark.core.log.LeaderEpochs.EpochStart;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes a manifest from the one before it. Pure. */
final class ManifestDraft {
    private final List<Extent> extents;
    private final List<EpochStart> epochs;
    private long startOffset;
    private long endOffset;

    ManifestDraft(Manifest before) {
        this.extents = new ArrayList<>(before.extents());
        this.epochs = new ArrayList<>(before.epochs());
        this.startOffset = before.startOffset();
        this.endOffset = before.endOffset();
    }

    /** Raises the log start, which takes the tier end along if it passes it. */
    void startAt(long offset) {
        startOffset = Math.max(startOffset, offset);
        endOffset = Math.max(endOffset, startOffset);
        extents.removeIf(extent -> extent.endOffset() <= startOffset);
        while (!epochs.isEmpty() && (epochs.size() > 1 ? epochs.get(1).startOffset() : endOffset) <= startOffset) {
            epochs.remove(0);
        }
    }

    /** Lowers the tier end to the log start, or to the end of a part that is not in a page. */
    void endAt(long offset) {
        endOffset = offset;
        extents.removeIf(extent -> extent.endOffset() > offset);
        epochs.removeIf(epoch -> epoch.startOffset() >= offset || offset == startOffset);
    }

    /** Adds the part that begins at the tier end. */
    void add(Extent part, List<EpochStart> epochsOfPart) {
        Invariant.check(part.baseOffset() == endOffset, () -> part + " does not begin at the tier end " + endOffset);
        extents.add(part);
        endOffset = part.endOffset();
        for (EpochStart epoch : epochsOfPart) {
            if (epochs.isEmpty() || epochs.getLast().epoch() < epoch.epoch()) {
                epochs.add(epoch);
            }
        }
    }

    /** The page that comes first. Its parts move back into the manifest, so that retention can drop them one by one. */
    Optional<Extent> firstPage() {
        return extents.stream().findFirst().filter(Extent::isPage);
    }

    void unpackFirst(Page page) {
        extents.remove(0);
        extents.addAll(0, page.parts());
        startAt(startOffset);
    }

    /** The parts to move into a page now. The first {@code count} entries stay, or a page would be unpacked at once; so does the last part. */
    Optional<Page> toPack(int count) {
        int from = extents.size();
        while (from > count && !extents.get(from - 1).isPage()) {
            from--;
        }
        return extents.size() - from > count
                ? Optional.of(new Page(extents.subList(from, from + count)))
                : Optional.empty();
    }

    void pack(Page page, Extent entry) {
        int from = extents.indexOf(page.parts().getFirst());
        extents.subList(from, from + page.parts().size()).clear();
        extents.add(from, entry);
    }

    Manifest build(MetaName name, Manifest.Source source) {
        return new Manifest(name, false, startOffset, endOffset, epochs, extents, source);
    }
}
