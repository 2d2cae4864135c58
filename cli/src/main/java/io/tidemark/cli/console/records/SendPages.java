package io.tidemark.cli.console.records;

import io.tidemark.cli.console.change.Change;
import io.tidemark.cli.console.change.Changes;
import io.tidemark.cli.console.change.Invocation;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.console.web.Section;
import io.tidemark.client.net.Metadata;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The pages that write a record: a new one, or a stored one again. {@link Changes} runs each command at most once. Thread-safe. */
final class SendPages {
    static final int MAX_DRAFTS = 8;

    private static final String DRAFT = "draft";

    private final Changes changes;
    private final ProduceForm form;
    private final Supplier<Sample<Metadata>> metadata;
    private final Semaphore turn;
    private final AtomicLong lastDraft = new AtomicLong();

    /** What was typed, for the way back from a dry run. A value is too long for an address, and does not belong in a browser's history. */
    private final ConcurrentSkipListMap<Long, Request> drafts = new ConcurrentSkipListMap<>();

    /** @param turn that of the {@link ConsumerSource}s, since sending again reads a whole batch too */
    SendPages(Changes changes, ProduceForm form, Supplier<Sample<Metadata>> metadata, Semaphore turn) {
        this.changes = changes;
        this.form = form;
        this.metadata = metadata;
        this.turn = turn;
    }

    void addTo(Routes routes) {
        routes.get(ProduceForm.PATH, this::showProduce);
        changes.offer(ProduceForm.PATH, this::produce);
        routes.get(ResendForm.PATH, this::showResend);
        changes.offer(
                ResendForm.PATH,
                request -> ResendForm.change(request, metadata.get()).withTurn(turn));
    }

    private Page showProduce(Request request) {
        Request typed = drafts.getOrDefault(request.number(DRAFT, 0), request);
        return Page.of(Section.RECORDS, "Produce a record", "record-produce", form.view(typed, changes.areAllowed()));
    }

    private Page showResend(Request request) {
        return Page.of(
                Section.RECORDS, "Send a record again", "record-resend", ResendForm.of(request, changes.areAllowed()));
    }

    private Change produce(Request request) {
        String topic = request.required("topic");
        Invocation command = form.command(request);
        long id = lastDraft.incrementAndGet();
        drafts.put(id, request);
        drafts.headMap(id - MAX_DRAFTS, true).clear();
        Link back = Link.to(ProduceForm.PATH).with("topic", topic).with(DRAFT, id);
        return new Change(Section.RECORDS, "Produce a record to " + topic, command, back, Section.records(topic))
                .withTopics(topic);
    }
}
