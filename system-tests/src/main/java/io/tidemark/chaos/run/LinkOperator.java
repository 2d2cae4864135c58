package io.tidemark.chaos.run;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.chaos.model.Recording;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Runs the {@code tidemark mirror} commands of a run at the second cluster. */
record LinkOperator(Tool tool, Recording recording) {
    private static final String GROUP = "mirror";

    /** The exit code of {@code verify} when it could not read everything, as during a change of leaders. */
    private static final int INCOMPLETE = 1;

    /** Returns when the mirrors exist; throws {@link IllegalStateException} if they do not come about. */
    void create() {
        String topics = String.join("|", recording.info().workload().topics());
        // A link does not copy the settings about replicas.
        Tool.Ended created = tool.run(
                GROUP,
                "create",
                MirrorPlan.LINK,
                "--topics=" + topics,
                "--replication-factor=3",
                "--config=min.insync.replicas=2");
        if (created.exitCode() != 0) {
            throw new IllegalStateException("mirror create failed: see " + tool.output(GROUP, "create", "err"));
        }
    }

    /** After the load: whether the link caught up, was verified and was promoted. The first step that fails, fails the run. */
    boolean cutOver(Consumer<String> progress) {
        String wait = "--wait=" + patience().toSeconds() + "s";
        progress.accept("waiting for the link to catch up");
        if (!expect(
                "status",
                tool.run(GROUP, "status", MirrorPlan.LINK, wait).exitCode() == 0,
                "the link did not catch up")) {
            return false;
        }
        progress.accept("verifying");
        if (!expect("verify", verifies(), "the mirrors were not found whole and equal to the source")) {
            return false;
        }
        progress.accept("promoting");
        if (!expect(
                "promote",
                tool.run(GROUP, "promote", MirrorPlan.LINK, "--yes", wait).exitCode() == 0,
                "the promotion failed")) {
            return false;
        }
        recording.history().note(MirrorPlan.PROMOTED, List.of());
        return true;
    }

    /** Only an incomplete comparison is repeated: a difference counts even if it is gone at the next look. */
    private boolean verifies() {
        long deadlineNanos = recording.nowNanos() + patience().toNanos();
        Tool.Ended ended;
        do {
            ended = tool.run(GROUP, "verify", MirrorPlan.LINK, "--deep");
        } while (ended.exitCode() == INCOMPLETE && recording.nowNanos() < deadlineNanos);
        return ended.exitCode() == 0 && ended.result().filter(this::coversAll).isPresent();
    }

    /** To {@code verify}, records that are not copied are no difference. */
    private boolean coversAll(JsonObject result) {
        List<JsonElement> rows = result.getAsJsonArray("partitions").asList();
        return rows.size() == recording.info().workload().partitions().size()
                && rows.stream()
                        .map(JsonElement::getAsJsonObject)
                        .allMatch(row -> row.get("uncopiedOffsets").getAsLong() == 0
                                && row.get("compared").getAsLong() > 0);
    }

    private boolean expect(String command, boolean succeeded, String otherwise) {
        if (!succeeded) {
            recording.expectationFailed(otherwise + ": see " + tool.output(GROUP, command, "*"));
        }
        return succeeded;
    }

    private Duration patience() {
        return Duration.ofMillis(recording.info().promises().recoveryMs());
    }
}
