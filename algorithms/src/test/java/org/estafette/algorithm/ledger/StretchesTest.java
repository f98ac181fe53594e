package org.estafette.algorithm.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Work;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StretchesTest {
  private static final int BATCH = 8;
  private static final int PASS = 4000;
  private static final int BLOCK = 40 * BATCH;

  private final SampleQueue queue = new SampleQueue(BATCH);
  private final Stretches stretches =
      new Stretches(queue, BATCH, new ShardChoice.InStretches(PASS, List.of(), List.of()));
  private final int[] uses = new int[2 * PASS * BATCH];

  private Samples take(int worker, int steps, int ofStep) {
    Samples taken =
        stretches.take(
            worker,
            new Work(steps, (double) ofStep / BATCH),
            new Choice(0, ofStep == BATCH, false));
    count(taken, 1);
    return taken;
  }

  private void count(Samples samples, int change) {
    for (int i = 0; i < samples.count(); i++) {
      uses[(int) samples.first() + i] += change;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aPassShouldTakeEachSampleOnceWhoeverJoinsOrFails(int seed) {
    Random random = new Random(seed);
    for (long left = PASS * BATCH; left > 0; ) {
      int worker = random.nextInt(3) + (int) (left / 5000);
      Samples taken = take(worker, 1 + random.nextInt(9), 1 + random.nextInt(BATCH - 1));
      if (random.nextInt(10) == 0) {
        queue.giveBack(taken, false);
        count(taken, -1);
      } else {
        left -= taken.count();
      }
    }
    assertThat(Arrays.copyOf(uses, PASS * BATCH)).containsOnly(1);
    assertThat(take(0, 1, BATCH).first()).isEqualTo(PASS * BATCH);
  }

  @Test
  void eachOfFourEqualWorkersShouldNeedLittleMoreThanAQuarterOfTheBlocks() {
    Map<Integer, Set<Long>> blocks = new TreeMap<>();
    for (long done = 0, round = 0; done < PASS * BATCH; round++) {
      Samples taken = take((int) (round % 4), 3, BATCH);
      blocks
          .computeIfAbsent((int) (round % 4), _ -> new HashSet<>())
          .addAll(List.of(taken.first() / BLOCK, (taken.first() + taken.count() - 1) / BLOCK));
      done += taken.count();
    }
    assertThat(blocks.values()).allMatch(own -> own.size() <= 0.3 * PASS * BATCH / BLOCK);
  }
}
