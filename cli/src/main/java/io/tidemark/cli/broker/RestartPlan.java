package io.tidemark.cli.broker;

import io.tidemark.cli.broker.RestartJournal.Mark;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.model.BrokerStatus;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Which brokers a rolling restart takes in which order, and by which commands. Pure. */
final class RestartPlan {
    /** A host's name comes from the cluster and goes into a shell. */
    private static final Pattern PLAIN_HOST = Pattern.compile("[\\w:][\\w.:%-]*");

    private RestartPlan() {}

    /** One broker's turn. */
    record Step(int brokerId, String command) {}

    /**
     * The broker at which an earlier run failed comes first, then the others by id. Refuses somebody else's drain, which the
     * restart would end.
     *
     * @param last id of the broker to take last, or -1
     */
    static List<Step> of(List<BrokerStatus> members, RestartJournal journal, int last, String template) {
        members.forEach(broker -> requireNoForeignDrain(broker, journal));
        if (members.stream().map(broker -> command(template, broker)).distinct().count() < members.size()) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "brokers share a host, so the same command would restart several of them",
                    "use {id} in --exec");
        }
        return members.stream()
                .filter(broker -> !journal.has(broker.id(), Mark.DONE))
                .sorted(Comparator.comparing((BrokerStatus broker) -> !journal.has(broker.id(), Mark.BEGUN))
                        .thenComparing(broker -> broker.id() == last)
                        .thenComparingInt(BrokerStatus::id))
                .map(broker -> new Step(broker.id(), command(template, broker)))
                .toList();
    }

    /** The broker's turn would end it. */
    static void requireNoForeignDrain(BrokerStatus broker, RestartJournal journal) {
        if (broker.drained() && !journal.has(broker.id(), Mark.BEGUN)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "broker " + broker.id() + " is drained",
                    "resume an unfinished run with --skip-done, or: tidemark broker undrain " + broker.id());
        }
    }

    private static String command(String template, BrokerStatus broker) {
        String host = broker.client().host();
        if (!PLAIN_HOST.matcher(host).matches()) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "broker " + broker.id() + " advertises a host that is not safe in a shell: " + host);
        }
        return template.replace("{id}", Integer.toString(broker.id())).replace("{host}", host);
    }
}
