package io.tidemark.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BlockMemoryTest {
    @Test
    void shouldShareASlabAmongSmallBlocksAndJoinThemAgain() {
        BlockMemory memory = new BlockMemory(1024, 1024);
        List<BlockMemory.Piece> small =
                IntStream.range(0, 8).mapToObj(i -> memory.take(100)).toList();

        assertThat(small)
                .extracting(BlockMemory.Piece::address)
                .containsExactly(0L, 128L, 256L, 384L, 512L, 640L, 768L, 896L);
        assertThat(memory.take(1).bytes().isDirect()).isFalse();

        small.forEach(memory::giveBack);
        assertThat(memory.take(1025).bytes().isDirect()).isFalse();
        assertThat(memory.take(1024).bytes().isDirect()).isTrue();
    }
}
