package io.tidemark.server.kafka.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.server.kafka.Exchange;
import java.util.ArrayList;
import java.util.List;

/** Records how a handler ends its request. */
public final class RecordingExchange<R> implements Exchange<R> {
    public final List<R> responses = new ArrayList<>();
    public final List<String> warnings = new ArrayList<>();
    public ErrorCode outcome;
    public ReadLease lease;
    public String closeReason;
    public boolean respondedNothing;
    public ConnectionState connection = new ConnectionState();

    private final int version;
    private final Caller caller;
    private boolean wanted = true;
    private Cancellable wait = () -> {};

    public RecordingExchange(int version, Caller caller) {
        this.version = version;
        this.caller = caller;
    }

    /** The only response. */
    public R response() {
        assertThat(responses).hasSize(1);
        return responses.get(0);
    }

    /** The client closes the connection. */
    public void disconnect() {
        wanted = false;
        wait.cancel();
        connection.close();
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public String clientId() {
        return "app";
    }

    @Override
    public String clientHost() {
        return "192.0.2.1";
    }

    @Override
    public boolean sendsFiles() {
        return true;
    }

    @Override
    public ConnectionState connectionState() {
        return connection;
    }

    @Override
    public void respond(R response, ErrorCode error, ReadLease batches) {
        lease = batches;
        responses.add(response);
        outcome = error;
    }

    @Override
    public void respondNothing() {
        respondedNothing = true;
    }

    @Override
    public void close(String reason) {
        closeReason = reason;
    }

    @Override
    public void warn(String problem) {
        warnings.add(problem);
    }

    @Override
    public boolean isWanted() {
        return wanted;
    }

    @Override
    public boolean isStopping() {
        return false;
    }

    @Override
    public void cancelOnClose(Cancellable newWait) {
        wait = newWait;
    }
}
