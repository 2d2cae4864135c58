package io.tidemark.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GrpcPingerTest {
    @Test
    void shouldNotTakeAWriteToAClosedChannelForAResponse() {
        assertThat(ping(Status.UNKNOWN.withCause(new ClosedChannelException()))).containsExactly("silence");
    }

    @Test
    void shouldTakeAnErrorFromTheBrokerForAResponse() {
        assertThat(ping(Status.UNKNOWN)).containsExactly("serving: true");
    }

    private static List<String> ping(Status status) {
        List<String> outcomes = new ArrayList<>();
        GrpcPinger.check(
                new FailingChannel(status),
                "",
                Duration.ofMinutes(1),
                serving -> outcomes.add("serving: " + serving),
                () -> outcomes.add("silence"));
        return outcomes;
    }

    /** A real connection fails like this only if its reset races with the write. */
    private static final class FailingChannel extends Channel {
        private final Status status;

        FailingChannel(Status status) {
            this.status = status;
        }

        @Override
        public String authority() {
            return "broker";
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    listener.onClose(status, new Metadata());
                }

                @Override
                public void request(int count) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }
    }
}
