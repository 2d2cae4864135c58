package io.tidemark.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class UnansweredTest {
    private final Unanswered unanswered = new Unanswered();

    @Test
    void shouldLetAFlushWaitForWhatWasSentBeforeItOnly() {
        // given
        Unanswered.Count early = unanswered.add();
        long first = unanswered.beginFlush();
        Unanswered.Count late = unanswered.add();

        // when
        assertThat(unanswered.anyFromBefore(first)).isTrue();
        assertThat(early.remove()).isTrue();

        // then
        assertThat(unanswered.anyFromBefore(first)).isFalse();
        assertThat(unanswered.any()).isTrue();
        assertThat(late.remove()).isTrue();
        assertThat(unanswered.any()).isFalse();
    }

    @Test
    void shouldKeepFlushesApart() {
        // given
        Unanswered.Count one = unanswered.add();
        Unanswered.Count other = unanswered.add();
        long first = unanswered.beginFlush();
        Unanswered.Count between = unanswered.add();
        long second = unanswered.beginFlush();

        // when
        assertThat(other.remove()).isFalse();

        // then
        assertThat(unanswered.anyFromBefore(first)).isTrue();
        assertThat(one.remove()).isTrue();
        assertThat(unanswered.anyFromBefore(first)).isFalse();
        assertThat(unanswered.anyFromBefore(second)).isTrue();
        assertThat(between.remove()).isTrue();
        assertThat(unanswered.anyFromBefore(second)).isFalse();
        assertThat(unanswered.any()).isFalse();
    }
}
