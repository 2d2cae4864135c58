package io.tidemark.chaos.check;

import io.tidemark.chaos.model.ClientEvent;
import io.tidemark.chaos.model.Library;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The anomalies of other clients that a Kafka broker would cause too. Each reason names the code that shows it. Pure. */
final class SameOnKafka {
    /** The default of all libraries. */
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(60);

    /** The words of kafkajs's network layer. A timeout is not among them, since a broker that stalls logins causes one too. */
    private static final String LOST_CONNECTION = "(Closed connection|Not connected|Connection error)";

    private record Rule(Predicate<ClientEvent> applies, String detail, String reason) {}

    private static final List<Rule> FATAL_ERRORS = List.of(
            new Rule(
                    event -> event.role().isTransactional() && lasted(event, TRANSACTION_TIMEOUT),
                    "^(send|commit|abort): .*(?i:fenced|epoch)",
                    "the transaction outlasted its timeout, and Kafka's coordinator then fences the producer"
                            + " (TransactionCoordinator.abortTimedOutTransactions)"),
            new Rule(
                    event -> event.library() == Library.KAFKAJS,
                    "^(commit|abort): (.*\\(retriable\\)|KafkaJSGroupCoordinatorNotFound|KafkaJSLockTimeout)",
                    "kafkajs sends EndTxn once, and after any failure its state stays COMMITTING or ABORTING"
                            + " (producer/eosManager/index.js)"),
            new Rule(
                    event -> event.library() == Library.KAFKAJS,
                    "^poll: (KafkaJSGroupCoordinatorNotFound|KafkaJSLockTimeout)",
                    "kafkajs does not restart a consumer that found no coordinator, or waited too long for a connection"
                            + " (errors.js, and onCrash in consumer/index.js)"),
            new Rule(
                    event -> event.library() == Library.KAFKAJS,
                    "^(poll|commit|abort): KafkaJSSASLAuthenticationError .* failed: " + LOST_CONNECTION,
                    "kafkajs takes a connection that is lost during a SCRAM login for a refused login"
                            + " (broker/saslAuthenticator/scram.js)"));

    private SameOnKafka() {}

    /** Why Kafka would have caused this fatal error too; empty if it would not. Without a fault it causes none. */
    static Optional<String> fatal(ClientEvent event, Excuses excuses) {
        if (!excuses.wasDisturbedBetween(event.beganNanos(), event.timeNanos())) {
            return Optional.empty();
        }
        return FATAL_ERRORS.stream()
                .filter(rule -> rule.applies().test(event)
                        && Pattern.compile(rule.detail())
                                .matcher(event.detail())
                                .find())
                .map(Rule::reason)
                .findFirst();
    }

    /** Why Kafka could have stored the records of this send twice; empty if it could not. */
    static Optional<String> duplicate(ClientEvent send, Duration producerExpiration) {
        return !send.role().isTransactional() && lasted(send, producerExpiration)
                ? Optional.of(
                        "the retries outlasted producer.id.expiration.ms, after which Kafka has forgotten the sequence"
                                + " (ProducerStateManager.removeExpiredProducers)")
                : Optional.empty();
    }

    private static boolean lasted(ClientEvent event, Duration time) {
        return event.timeNanos() - event.beganNanos() >= time.toNanos();
    }
}
