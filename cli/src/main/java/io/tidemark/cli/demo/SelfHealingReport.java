package io.tidemark.cli.demo;

import com.google.gson.JsonObject;
import io.tidemark.cli.autopilot.AutopilotReport;
import io.tidemark.cli.reassign.PlanFormat;
import io.tidemark.cli.support.PropertyTable;
import io.tidemark.cli.support.Units;
import io.tidemark.model.AutopilotStatus.Decision;
import java.util.List;
import java.util.Locale;

/**
 * What the demonstration of the autopilot measured.
 *
 * @param fill from the time when the new broker was ready
 * @param silence from SIGSTOP until every partition had acknowledged a later record
 * @param rebuild from SIGKILL
 * @param decisions the oldest first
 */
record SelfHealingReport(Scene fill, Scene silence, Scene rebuild, Records records, List<Decision> decisions) {
    /**
     * One change that the cluster dealt with.
     *
     * @param partitions how many the broker received, led or lost
     * @param longestWaitMs of a record for its acknowledgement
     */
    record Scene(int broker, long partitions, long tookMs, long longestWaitMs) {
        JsonObject toJson() {
            JsonObject json = new JsonObject();
            json.addProperty("broker", broker);
            json.addProperty("partitions", partitions);
            json.addProperty("tookMs", tookMs);
            json.addProperty("longestWaitMs", longestWaitMs);
            return json;
        }

        String text(String what) {
            return String.format(
                    Locale.ROOT,
                    "%d %s in %.1f s; the slowest write took %,d ms",
                    partitions,
                    what,
                    tookMs / 1e3,
                    longestWaitMs);
        }
    }

    /** As in {@link DemoReport}. */
    record Records(long acked, long consumed, long lost, long duplicated, long outOfOrder) {}

    boolean isGood() {
        return records.lost() == 0 && records.duplicated() == 0 && records.outOfOrder() == 0;
    }

    JsonObject toJson() {
        JsonObject json = new JsonObject();
        json.add("fill", fill.toJson());
        json.add("silence", silence.toJson());
        json.add("rebuild", rebuild.toJson());
        json.addProperty("acked", records.acked());
        json.addProperty("consumed", records.consumed());
        json.addProperty("lost", records.lost());
        json.addProperty("duplicated", records.duplicated());
        json.addProperty("outOfOrder", records.outOfOrder());
        json.add("decisions", PlanFormat.array(decisions, AutopilotReport::decision));
        return json;
    }

    PropertyTable facts() {
        return new PropertyTable("demo")
                .with("new broker", fill.text("replicas moved to it"))
                .with("silent broker", silence.text("leaders replaced"))
                .with("lost broker", rebuild.text("replicas rebuilt"))
                .with("acknowledged", Units.count(records.acked()))
                .with("consumed", Units.count(records.consumed()))
                .with("lost", Units.count(records.lost()))
                .with("duplicated", Units.count(records.duplicated()))
                .with("out of order", Units.count(records.outOfOrder()));
    }
}
