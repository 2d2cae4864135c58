package io.tidemark.sim.txn;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A model of Kafka's producer that a scenario drives step by step. A step returns at once, and the scenario awaits its outcome. */
public final class ScriptedProducer {
    private final TxnClient client;
    private final Session session;
    private final KafkaProducer producer;
    private @Nullable Transaction open;
    private String state = "";

    ScriptedProducer(TxnClient client, Session session) {
        this.client = client;
        this.session = session;
        this.producer = new KafkaProducer(client, session);
        producer.init(report("init"));
    }

    /** {@code busy}, or the outcome of its last step: {@code done}, {@code failed} or {@code unknown}. */
    public String state() {
        return state;
    }

    /** Sends one record, and begins a transaction if none is open. All records have the same key. */
    public void send(TxnTopic topic) {
        Consumer<TxnProducer.Outcome> report = report("send to " + topic.text());
        Transaction transaction = open == null ? client.ledger.begin(session) : open;
        Runnable send = () -> producer.send(transaction, List.of(transaction.write(topic, "k")), report);
        if (open == null) {
            open = transaction;
            producer.begin(transaction, begun -> send.run());
        } else {
            send.run();
        }
    }

    /** Commits or aborts the open transaction. */
    public void end(boolean commit) {
        Transaction transaction = open == null ? client.ledger.begin(session) : open;
        open = null;
        client.ledger.ending(transaction, commit);
        producer.end(
                transaction,
                commit,
                report(commit ? "commit" : "abort")
                        .andThen(outcome -> client.ledger.ended(transaction, commit, outcome)));
    }

    /** The network delivers a late copy of its last commit or abort. */
    public void repeatEnd() {
        client.note(() -> "a copy of its last end arrives");
        producer.repeatEnd();
    }

    private Consumer<TxnProducer.Outcome> report(String step) {
        state = "busy";
        client.note(() -> step);
        return outcome -> {
            state = outcome.name().toLowerCase(Locale.ROOT);
            client.note(() -> step + ": " + state);
        };
    }
}
