package io.tidemark.server.api;

import io.tidemark.coordination.broker.AclStore;
import io.tidemark.model.AclChange;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.mirror.AclCopy;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Records what links change in this cluster, with the actions of a client's same changes. Thread-safe. */
public record LinkAudit(AuditSink sink) {
    public void onAcls(AclCopy asked, AclStore.Outcome outcome) {
        Auditor auditor = auditor(asked.link());
        if (outcome instanceof AclStore.Outcome.Done done) {
            AclApi.audit(auditor, done.effect(), ErrorCode.NONE);
        } else if (outcome instanceof AclStore.Outcome.Refused refused) {
            AclApi.audit(auditor, new AclChange(asked.add(), asked.revoke()), refused.error());
        }
    }

    public void onCreated(MirrorChange.AddTopic topic, ErrorCode error) {
        Map<String, Object> details = details(topic.topic());
        details.put("partitions", topic.partitions());
        details.put("configs", topic.configs());
        auditor(topic.link()).change("CreateTopic", "topic:" + topic.topic(), error, details);
    }

    public void onGrown(MirrorChange.AddTopic topic, ErrorCode error) {
        Map<String, Object> details = details(topic.topic());
        details.put("partitions", topic.partitions());
        auditor(topic.link()).change("AddPartitions", "topic:" + topic.topic(), error, details);
    }

    public void onConfigured(
            String link, String topic, Map<String, String> set, Collection<String> unset, ErrorCode error) {
        Map<String, Object> details = details(topic);
        details.put("set", set);
        details.put("unset", List.copyOf(unset));
        auditor(link).change("ReconfigureTopic", "topic:" + topic, error, details);
    }

    private static Map<String, Object> details(String topic) {
        return new LinkedHashMap<>(Map.of("name", topic));
    }

    /** No client has an empty listener, so none can pass for a link. */
    private Auditor auditor(String link) {
        return Auditor.of(sink, "").of("Mirror", "link:" + link, "", "");
    }
}
