package io.tidemark.server.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.audit.Auditor;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Records in the audit log how an admin request that changes something has ended: once, also if its caller has left. */
final class AuditedResponder<A extends Message> implements Responder<A> {
    private final Auditor auditor;
    private final AdminRequest<?, A> kind;
    private final Message request;
    private final Responder<A> next;
    private final AtomicBoolean recorded = new AtomicBoolean();

    private AuditedResponder(Auditor auditor, AdminRequest<?, A> kind, Message request, Responder<A> next) {
        this.auditor = auditor;
        this.kind = kind;
        this.request = request;
        this.next = next;
    }

    /** Returns {@code next} for a description or a dry run. */
    static <A extends Message> Responder<A> of(
            Caller caller, AdminRequest<?, A> kind, Message request, Responder<A> next) {
        FieldDescriptor dryRun = request.getDescriptorForType().findFieldByName("validate_only");
        return kind.isReadOnly() || (dryRun != null && (Boolean) request.getField(dryRun))
                ? next
                : new AuditedResponder<>(caller.audit(), kind, request, next);
    }

    private void record(ErrorCode error, Message response) {
        if (recorded.compareAndSet(false, true)) {
            auditor.change(kind.name(), AdminDetails.resource(request), error, AdminDetails.of(request, response));
        }
    }

    private void record(ErrorCode error) {
        record(error, kind.error(error, ""));
    }

    @Override
    public void respond(A response, ErrorCode error) {
        record(error, response);
        next.respond(response, error);
    }

    @Override
    public void fail(Failure failure, String reason) {
        record(failure.error());
        next.fail(failure, reason);
    }

    @Override
    public void fail(Throwable cause) {
        record(ErrorCode.REQUEST_TIMED_OUT);
        next.fail(cause);
    }

    /** A call that is not wanted ends without a response. */
    @Override
    public boolean isWanted() {
        boolean wanted = next.isWanted();
        if (!wanted) {
            record(ErrorCode.REQUEST_TIMED_OUT);
        }
        return wanted;
    }

    /** The controller responds whoever waits; a deletion of records is cancelled, and may have been done. */
    @Override
    public void whenGone(Runnable action) {
        next.whenGone(() -> {
            if (request instanceof DeleteRecordsRequest) {
                record(ErrorCode.REQUEST_TIMED_OUT);
            }
            action.run();
        });
    }

    @Override
    public Duration timeLeft(Duration otherwise) {
        return next.timeLeft(otherwise);
    }

    @Override
    public boolean isStopping() {
        return next.isStopping();
    }
}
