package io.tidemark.cli.mirror;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.client.net.Wire;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/** Takes a link's throttle away until it is closed. Thread-safe, since an interrupt restores it too. */
final class LiftedThrottle implements AutoCloseable {
    private final MirrorSession session;
    private final MirrorLink link;
    private final Output out;
    private final AtomicBoolean isLifted = new AtomicBoolean();

    LiftedThrottle(MirrorSession session, MirrorLink link, Output out) {
        this.session = session;
        this.link = link;
        this.out = out;
    }

    void lift() {
        if (link.bytesPerSecond() > 0) {
            out.progress("lifting the throttle of " + Units.bytes(link.bytesPerSecond())
                    + "/s until the end of this command");
            isLifted.set(true);
            set(0);
        }
    }

    @Override
    public void close() {
        restore();
    }

    /** A failure is only noted: it must not hide how the command has ended. */
    void restore() {
        if (!isLifted.getAndSet(false)) {
            return;
        }
        try {
            MirrorLink now = session.describe(link.name()).links().get(link.name());
            // Another one is an operator's, of meanwhile.
            if (now != null && (now.bytesPerSecond() == 0 || now.bytesPerSecond() == link.bytesPerSecond())) {
                set(link.bytesPerSecond());
            }
        } catch (CommandFailure e) {
            out.note("the link's throttle of " + link.bytesPerSecond()
                    + " bytes/s is not back; set it with tidemark mirror throttle (" + e.getMessage() + ")");
        }
    }

    private void set(long bytesPerSecond) {
        MirrorChange change = new MirrorChange.AlterLink(
                link.name(), Optional.empty(), OptionalLong.of(bytesPerSecond), Optional.empty());
        session.answer(session.admin().alterMirror(change, Wire.Effect.APPLIED));
    }
}
