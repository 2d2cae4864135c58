package io.tidemark.cli.mirror;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.Units;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What several commands print in the same way. Pure. */
final class MirrorFormat {
    private MirrorFormat() {}

    static JsonObject json(MirrorLink link) {
        MirrorLink.Scope scope = link.scope();
        JsonObject inner = new JsonObject();
        inner.add("topics", strings(scope.topics()));
        inner.add("excludedTopics", strings(scope.excludedTopics()));
        inner.add("groups", strings(scope.groups()));
        inner.addProperty("acls", scope.copiesAcls());
        inner.add("principals", object(scope.principals()));
        inner.addProperty("replicationFactor", scope.replicationFactor() == 0 ? null : scope.replicationFactor());
        inner.add("configs", object(scope.configs()));
        JsonObject json = new JsonObject();
        json.addProperty("name", link.name());
        json.addProperty("sourceClusterId", link.sourceClusterId());
        json.addProperty("paused", link.isPaused());
        json.addProperty("bytesPerSecond", link.bytesPerSecond() == 0 ? null : link.bytesPerSecond());
        json.add("scope", inner);
        return json;
    }

    static String text(MirrorLink.Scope scope) {
        return "copies the topics " + patterns(scope.topics())
                + (scope.excludedTopics().isEmpty() ? "" : " except " + patterns(scope.excludedTopics()))
                + (scope.groups().isEmpty() ? "; no groups" : "; the groups " + patterns(scope.groups()))
                + (scope.copiesAcls() ? "; ACLs" : "; no ACLs");
    }

    static String throttle(long bytesPerSecond) {
        return bytesPerSecond == 0 ? "not throttled" : "throttled to " + Units.bytes(bytesPerSecond) + "/s per broker";
    }

    static <T> JsonArray array(Collection<T> items, Function<T, ? extends JsonElement> json) {
        JsonArray array = new JsonArray();
        items.forEach(item -> array.add(json.apply(item)));
        return array;
    }

    static JsonArray strings(Collection<String> texts) {
        return array(texts, JsonPrimitive::new);
    }

    private static JsonObject object(Map<String, String> values) {
        JsonObject json = new JsonObject();
        values.forEach(json::addProperty);
        return json;
    }

    private static String patterns(List<String> patterns) {
        return patterns.stream().map(each -> "'" + each + "'").collect(Collectors.joining(", "));
    }
}
