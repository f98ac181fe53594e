package org.estafette.format.data.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node gets a block of two and a half mebibytes from its coordinator. */
final class FetchedBlocksTest {
  private static final BlockCache.Id ID = new BlockCache.Id(1, 2);

  @TempDir Path dir;
  private final byte[] block;

  /** The length of each answer, which TCP sends whether the node reads it or not. */
  private final List<Integer> answers = new ArrayList<>();

  FetchedBlocksTest() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BlockFile.Writer writer = new BlockFile.Writer(out, 256);
    writer.train(new Random(1).ints(5 * BlockPart.BYTES / 2, 0, 256).toArray());
    writer.finish(BlockNotes.NONE);
    block = out.toByteArray();
  }

  private void fetch(boolean urgent) throws IOException {
    StreamedCorpus.Coordinator coordinator =
        (name, from) -> {
          BlockPart part = BlockPart.named(name);
          if (!CorpusIndex.nameOf(ID).equals(part == null ? name : part.block())) {
            throw new FileNotFoundException("the run serves no such file");
          }
          InputStream rest = new ByteArrayInputStream(block, (int) from, block.length);
          byte[] answer = (part == null ? rest : part.cut(rest, from)).readAllBytes();
          answers.add(answer.length);
          return new ByteArrayInputStream(answer);
        };
    new FetchedBlocks(coordinator, 1).fetch(ID, dir.resolve("block"), block.length, () -> urgent);
    assertThat(dir.resolve("block")).hasBinaryContent(block);
  }

  @Test
  void aBlockThatNobodyWaitsForShouldComeInParts() throws IOException {
    fetch(false);
    assertThat(answers)
        .containsExactly(BlockPart.BYTES, BlockPart.BYTES, block.length - 2 * BlockPart.BYTES);
  }

  @Test
  void anUrgentBlockShouldComeAtOnce() throws IOException {
    fetch(true);
    assertThat(answers).containsExactly(block.length);
  }

  @Test
  void turnsShouldTakeAQuarterOfTheTimeHoweverManyWantOne() {
    AtomicLong clock = new AtomicLong();
    LineShare line = new LineShare(clock::get);
    int busy = 0;
    while (clock.get() < 4000) {
      if (line.tryBegin()) {
        assertThat(line.tryBegin()).isFalse();
        busy += 50;
        clock.addAndGet(50);
        line.end(true);
      } else {
        clock.incrementAndGet();
      }
    }
    assertThat(busy).isEqualTo(1000);
  }
}
