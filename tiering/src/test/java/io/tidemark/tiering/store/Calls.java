package io.tidemark.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.tiering.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** What the tests of stores share. */
public final class Calls {
    private Calls() {}

    public static Content text(String text) {
        return Content.of(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Waits for the call, and returns the message of its failure. */
    public static String fails(Kind kind, CompletableFuture<?> call) {
        Throwable thrown = catchThrowable(call::join);
        assertThat(thrown).as("the call's failure").isNotNull();
        StoreException failure = StoreException.in(thrown).orElseThrow(() -> new AssertionError(thrown));
        assertThat(failure.kind()).as(failure.getMessage()).isEqualTo(kind);
        return failure.getMessage();
    }
}
