package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.RepeatedTest;

/** Opens no connection. */
final class LocalMemberFirstTest {
    /** Repeated, since the members are shuffled. */
    @RepeatedTest(20)
    void shouldStartAtTheLocalMemberAndThenTryBothOthers() {
        LocalMemberFirst members = new LocalMemberFirst("203.0.113.251:1,127.0.0.1:2,203.0.113.253:3");

        assertThat(members.next(0).getPort()).isEqualTo(2);
        members.onConnected();
        assertThat(List.of(members.next(0).getPort(), members.next(0).getPort()))
                .containsExactlyInAnyOrder(1, 3);
    }
}
