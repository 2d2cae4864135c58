package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.io.Files.LockHeldException;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What an operator reads when a log directory cannot be opened. */
class StartFailureTest {
    private static StartFailure after(IOException cause) {
        return Broker.startFailure(new KafkaStorageException("open the log directory", Path.of("/data"), cause));
    }

    @Test
    void shouldBlameAnotherBrokerOnlyForALockedDirectory() {
        StartFailure locked = after(new LockHeldException(Path.of("/data/.lock")));

        assertThat(locked)
                .hasMessage(
                        "lock is held by another process: /data/.lock; is another broker running with the same log.dirs?");
        assertThat(locked.status()).isEqualTo(ExitStatus.STORAGE_FAILURE);
        assertThat(after(new IOException("Input/output error"))).hasMessageStartingWith("storage failure: ");
    }
}
