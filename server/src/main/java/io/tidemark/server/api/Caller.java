package io.tidemark.server.api;

import io.tidemark.model.Access;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.QuotaEntity;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.audit.Auditor;
import io.tidemark.server.quota.ClientName;
import io.tidemark.server.quota.Throttle;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The principal that makes a call, and its rights. Every check uses the current ACLs, even on a long-lived stream.
 * Thread-safe.
 */
public final class Caller {
    /** The caller on a listener without authentication. */
    public static final Caller ANONYMOUS = of(new Principal(QuotaEntity.ANONYMOUS), null, why -> {});

    /** The client id with which a broker passes on the calls of its plain API. */
    public static final String PLAIN_API_CLIENT_ID = "__tidemark-plain-api";

    private final Principal principal;
    private final String host;
    private final String clientId;
    private final KafkaListenerId kafkaListener;
    private final @Nullable Supplier<AclPolicy> policy;
    private final Consumer<String> onRefusal;
    private final Auditor auditor;
    private final String api;
    private final Throttle throttle;

    private Caller(
            Principal principal,
            String host,
            String clientId,
            KafkaListenerId kafkaListener,
            @Nullable Supplier<AclPolicy> policy,
            Consumer<String> onRefusal,
            Auditor auditor,
            String api,
            Throttle throttle) {
        this.principal = principal;
        this.host = host;
        this.clientId = clientId;
        this.kafkaListener = kafkaListener;
        this.policy = policy;
        this.onRefusal = onRefusal;
        this.auditor = auditor;
        this.api = api;
        this.throttle = throttle;
    }

    /**
     * An authenticated caller.
     *
     * @param policy null if ACLs do not apply to it
     * @param onRefusal given the reason for each refusal
     */
    public static Caller of(Principal principal, @Nullable Supplier<AclPolicy> policy, Consumer<String> onRefusal) {
        return new Caller(
                principal, "", "", KafkaListenerId.UNNAMED, policy, onRefusal, Auditor.NONE, "", Throttle.NONE);
    }

    /** The same caller; reported refusals name the client id, unless it is empty. */
    public Caller withClientId(String id) {
        return new Caller(principal, host, id, kafkaListener, policy, onRefusal, auditor, api, throttle);
    }

    /** The same caller, at this IP address. */
    public Caller from(String address) {
        return new Caller(principal, address, clientId, kafkaListener, policy, onRefusal, auditor, api, throttle);
    }

    /** The same caller, connected to that listener. */
    public Caller through(KafkaListenerId listener) {
        return new Caller(principal, host, clientId, listener, policy, onRefusal, auditor, api, throttle);
    }

    /** The listener whose addresses it gets in Kafka's protocol. */
    public KafkaListenerId kafkaListener() {
        return kafkaListener;
    }

    /** The same caller, in a call of that API; its refusals and changes go to the listener's audit log. */
    public Caller calling(String name, Auditor listener) {
        return new Caller(principal, host, clientId, kafkaListener, policy, onRefusal, listener, name, throttle);
    }

    /** Records the changes that it makes. Its refusals are recorded here. */
    public Auditor audit() {
        return auditor.of(api, principal.name(), host, clientId);
    }

    /** The same caller, whose use is charged to the throttle of its connection. */
    public Caller throttledBy(Throttle ofConnection) {
        return new Caller(principal, host, clientId, kafkaListener, policy, onRefusal, auditor, api, ofConnection);
    }

    public Throttle throttle() {
        return throttle;
    }

    /** The name under which its use is counted. */
    public ClientName clientName() {
        return ClientName.of(principal, host, clientId);
    }

    /**
     * Whether it is a broker, whose own callers have been charged already. Where nobody authenticates only the client id can tell, and there
     * anybody may delete a quota anyway.
     */
    public boolean passesOnForOthers() {
        return principal.isBroker()
                || (clientId.equals(PLAIN_API_CLIENT_ID) && policy == null && principal.equals(ANONYMOUS.principal));
    }

    public Principal principal() {
        return principal;
    }

    /** Its IP address, as {@link java.net.InetAddress#getHostAddress} gives it; empty if it has none. */
    public String host() {
        return host;
    }

    /** Any text, which the client chose: escape it before logging. */
    public String clientId() {
        return clientId;
    }

    /** Whether ACLs apply to it. */
    public boolean isRestricted() {
        return policy != null;
    }

    /** The current ACLs; null if they do not apply to this caller. */
    @Nullable
    AclPolicy policy() {
        return policy == null ? null : policy.get();
    }

    /** Whether a listing may show the topic. Omitting a topic is not reported as a refusal. */
    public boolean sees(String topic) {
        return policy == null || may(Access.toTopic(Access.Operation.DESCRIBE, topic));
    }

    /** Whether it has the right. For describing rights, not for enforcing them: it reports no refusal. */
    public boolean may(Access access) {
        return objection(access).isEmpty();
    }

    /** Why it lacks the right, if it does. Like {@link #may}, it reports no refusal. */
    public Optional<String> objection(Access access) {
        return policy == null ? Optional.empty() : policy.get().objection(principal, host, access);
    }

    /**
     * Why the operation on the topic is refused, if it is. Like the other {@code refusal} methods, it reports the
     * refusal.
     */
    public Optional<String> refusal(Access.Operation operation, String topic) {
        return policy == null ? Optional.empty() : refusal(Access.toTopic(operation, topic));
    }

    public Optional<String> refusal(Access needed) {
        return policy == null
                ? Optional.empty()
                : policy.get().objection(principal, host, needed).flatMap(why -> refuse(needed, why));
    }

    /** Refuses a caller that may not change ACLs and users. */
    Optional<String> refusalToChangeRights() {
        return policy == null
                ? Optional.empty()
                : policy.get()
                        .objectionToChangingRights(principal, host)
                        .flatMap(why -> refuse(Access.toCluster(Access.Operation.ALL), why));
    }

    /** Refuses a caller that may do nothing at all. */
    public Optional<String> refusalWithoutAnyRight() {
        return policy == null || policy.get().allowsAnything(principal, host)
                ? Optional.empty()
                : refuse("no ACL allows principal " + principal + " anything");
    }

    /** See {@link AclPolicy#allowsProducerId}. Like {@link #may}, it reports no refusal. */
    public boolean mayHaveProducerId() {
        return policy == null || policy.get().allowsProducerId(principal, host);
    }

    /** Refuses a caller that may not have a producer id. */
    Optional<String> refusalOfProducerId() {
        return mayHaveProducerId()
                ? Optional.empty()
                : refusalWithoutAnyRight()
                        .or(() -> refuse("no ACL allows principal " + principal + " WRITE on any topic"));
    }

    /** Refuses a caller that is not that broker. */
    public Optional<String> refusalToSpeakFor(int brokerId) {
        return principal.isBroker(brokerId)
                ? Optional.empty()
                : refuse(principal + " may not send requests as broker " + brokerId);
    }

    public Optional<String> refuse(String why) {
        audit().denied(why);
        return report(why);
    }

    /** Refuses a caller that lacks this right. */
    public Optional<String> refuse(Access needed, String why) {
        audit().denied(needed, why);
        return report(why);
    }

    private Optional<String> report(String why) {
        onRefusal.accept(clientId.isEmpty() ? why : why + " (client id " + clientId + ")");
        return Optional.of(Responses.brief(why));
    }
}
