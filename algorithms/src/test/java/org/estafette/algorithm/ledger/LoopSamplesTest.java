package org.estafette.algorithm.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.scheduler.Work;
import org.junit.jupiter.api.Test;

final class LoopSamplesTest {
  private final SampleQueue queue = new SampleQueue(Loop.UNITS);
  private final LoopSamples samples = new LoopSamples(queue);

  private static Choice choice(boolean wholeBatches) {
    return new Choice(Long.MAX_VALUE, wholeBatches, false);
  }

  @Test
  void eachSampleOfEveryLoopShouldBeTakenOnceWhateverIsLost() {
    SplittableRandom random = new SplittableRandom(7);
    long start = 0;
    for (int loop = 0; loop < 200; loop++) {
      long end = start + random.nextInt(1, 40);
      assertThat(samples.open(new Loop(start, end, random.nextInt(12)))).isZero();
      BitSet taken = new BitSet();
      List<Samples> held = new ArrayList<>();
      while (samples.left(choice(false)) > 0 || !held.isEmpty()) {
        int worker = random.nextInt(4);
        Work work = new Work(random.nextInt(1, 5), worker == 0 ? 1 : random.nextInt(1, 8) / 7.0);
        Samples round = samples.take(worker, work, choice(worker == 0));
        if (round != null) {
          held.add(round);
        }
        if (!held.isEmpty() && random.nextInt(3) > 0) {
          Samples done = held.remove(random.nextInt(held.size()));
          int first = (int) (done.first() - start * Loop.UNITS);
          if (random.nextInt(5) == 0) {
            queue.giveBack(done, random.nextBoolean());
          } else {
            assertThat(taken.get(first, first + (int) done.count()).isEmpty()).isTrue();
            taken.set(first, first + (int) done.count());
          }
        }
      }
      assertThat(taken.length())
          .isEqualTo(taken.cardinality())
          .isEqualTo((end - start) * Loop.UNITS);
      start = end;
    }
  }

  @Test
  void theNextLoopShouldSkipWhatIsLeftOfTheOneBefore() {
    samples.open(new Loop(0, 10, 10));
    samples.take(0, Work.whole(2), choice(true));
    samples.take(1, Work.whole(3), choice(true));

    assertThat(samples.open(new Loop(10, 12, 0))).isEqualTo(5 * Loop.UNITS);
    assertThat(samples.take(0, Work.whole(9), choice(true)))
        .isEqualTo(new Samples(10 * Loop.UNITS, 2, Loop.UNITS));
    assertThat(samples.take(1, Work.whole(1), choice(true))).isNull();
  }
}
