package io.tidemark.sim.txn;

import io.tidemark.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The producer of one process. Its application runs one operation at a time, but may abort while a send is under way. */
interface TxnProducer {
    /** What a producer reports of an operation. */
    enum Outcome {
        DONE,
        FAILED,
        UNKNOWN;

        static Outcome of(ErrorCode error) {
            return switch (error.outcome()) {
                case DONE -> DONE;
                case FAILED, FAILED_RETRY -> FAILED;
                case UNKNOWN -> UNKNOWN;
            };
        }

        /** Takes so many outcomes, and then passes on the worst. */
        static Consumer<Outcome> ofAll(int count, Consumer<Outcome> callback) {
            List<Outcome> outcomes = new ArrayList<>();
            return outcome -> {
                outcomes.add(outcome);
                if (outcomes.size() == count) {
                    callback.accept(Collections.max(outcomes));
                }
            };
        }
    }

    /** Fences the earlier producers with its transactional id. */
    void init(Consumer<Outcome> callback);

    /** Makes it ready for the next transaction; if that fails, the process must end. */
    void begin(Transaction transaction, Consumer<Outcome> callback);

    void send(Transaction transaction, List<Transaction.Write> writes, Consumer<Outcome> callback);

    /** Sends the end of the transaction's input as the offset of its group. */
    void sendOffset(Transaction transaction, Consumer<Outcome> callback);

    void end(Transaction transaction, boolean commit, Consumer<Outcome> callback);
}
