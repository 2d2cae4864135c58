package io.tidemark.bench.compare;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;

/** Everything that was measured, for programs. Its keys are a contract. Pure. */
final class JsonReport {
    private static final Gson GSON = new GsonBuilder()
            .setPrettyPrinting()
            .serializeNulls()
            .disableHtmlEscaping()
            .create();

    private JsonReport() {}

    /** @param machine what the figures were measured on */
    static String of(JsonObject machine, List<Summary> summaries, List<Sample> samples) {
        JsonObject root = new JsonObject();
        root.add("machine", machine);
        JsonArray rows = new JsonArray();
        summaries.forEach(summary -> rows.add(row(summary)));
        root.add("rows", rows);
        JsonArray all = new JsonArray();
        samples.forEach(sample -> all.add(sample(sample)));
        root.add("samples", all);
        return GSON.toJson(root);
    }

    private static JsonObject row(Summary summary) {
        Row row = summary.row();
        JsonObject json = new JsonObject();
        json.addProperty("phase", row.phase().key());
        json.addProperty("row", row.key());
        json.addProperty("title", row.title());
        json.addProperty("metric", row.metric().key());
        json.addProperty("target", summary.target());
        // Named after the system: kafka, floor, or reference where Tidemark is compared with itself.
        String system = row.reference().system();
        json.add(system.equals(Settings.TIDEMARK) ? "reference" : system, tree(summary.reference()));
        json.add("tidemark", tree(summary.tidemark()));
        json.add("ratio", tree(summary.ratio()));
        json.add("baseline", tree(summary.baseline()));
        json.add("baselineRatio", tree(summary.baselineRatio()));
        json.add("met", tree(summary.isMet()));
        return json;
    }

    private static JsonElement tree(Optional<?> value) {
        return value.map(GSON::toJsonTree).orElse(JsonNull.INSTANCE);
    }

    private static JsonObject sample(Sample sample) {
        JsonObject json = new JsonObject();
        json.addProperty("phase", sample.id().phase().key());
        json.addProperty("system", sample.id().system());
        json.addProperty("repetition", sample.id().repetition());
        json.addProperty("job", sample.id().job().name());
        json.addProperty("wallSeconds", sample.usage().wallSeconds());
        json.addProperty("otherPercent", sample.usage().otherPercent());
        json.addProperty("compilerPercent", sample.usage().compilerPercent());
        json.addProperty("failure", sample.failure());
        JsonObject values = new JsonObject();
        sample.values().forEach((metric, value) -> values.addProperty(metric.key(), value));
        json.add("values", values);
        json.add("clusterSeconds", GSON.toJsonTree(sample.usage().cluster()));
        json.add("threadSeconds", GSON.toJsonTree(sample.usage().threads()));
        json.add("threadShares", tree(Optional.ofNullable(sample.threads())));
        return json;
    }
}
