package org.estafette.algorithm.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.scheduler.Work;
import org.junit.jupiter.api.Test;

final class SampleQueueTest {
  private static final int BATCH = 8;
  private static final int END = 20 * BATCH;
  private static final Choice ANY = new Choice(END, false, false);
  private static final Choice WHOLE = new Choice(END, true, false);
  private static final Choice FRESH = new Choice(END, false, true);

  private final SampleQueue queue = new SampleQueue(BATCH);

  private static Work samples(int count) {
    return new Work(1, (double) count / BATCH);
  }

  @Test
  void eachSampleShouldBeTrainedOnceWhateverComesBack() {
    for (int seed = 0; seed < 200; seed++) {
      assertThat(timesTrained(new SplittableRandom(seed))).as("seed %d", seed).containsOnly(1);
    }
  }

  /** Workers of all kinds take rounds, and finish all, some or none of their steps. */
  private static int[] timesTrained(SplittableRandom random) {
    SampleQueue queue = new SampleQueue(BATCH);
    int[] trained = new int[END];
    List<Samples> out = new ArrayList<>();
    while (queue.left(ANY) > 0 || !out.isEmpty()) {
      if (out.isEmpty() || random.nextBoolean()) {
        Choice choice = new Choice(END, random.nextInt(3) == 0, random.nextInt(4) == 0);
        int size = choice.wholeBatches() ? BATCH : random.nextInt(BATCH) + 1;
        Work work = samples(size).withSteps(random.nextInt(1, 4));
        long left = queue.left(choice);
        Samples taken = queue.take(work, choice);
        assertThat(taken == null).isEqualTo(left == 0);
        if (taken != null) {
          assertThat(taken.steps()).isBetween(1, work.steps());
          assertThat(taken.ofStep()).isBetween(1, size);
          assertThat(taken.areWholeBatches(BATCH) || !choice.wholeBatches()).isTrue();
          out.add(taken);
        }
      } else {
        Samples round = out.remove(random.nextInt(out.size()));
        Samples rest = round.after(random.nextInt(round.steps() + 1));
        for (int sample = (int) round.first(); sample < rest.first(); sample++) {
          trained[sample]++;
        }
        queue.giveBack(rest, random.nextBoolean());
      }
      long held = out.stream().mapToLong(Samples::count).sum();
      assertThat(queue.left(ANY)).isEqualTo(END - held - Arrays.stream(trained).sum());
    }
    return trained;
  }

  @Test
  void samplesThatCameBackShouldGoOutFirstAndJoined() {
    queue.take(Work.whole(5), ANY);
    queue.giveBack(new Range(3, 9), false);
    queue.giveBack(new Range(14, 19), false);
    queue.giveBack(new Range(9, 14), false);

    assertThat(queue.take(Work.whole(4), ANY)).isEqualTo(new Samples(3, 2, BATCH));
    assertThat(queue.take(Work.whole(4), ANY)).isEqualTo(new Samples(40, 4, BATCH));
  }

  @Test
  void whatAWholeBatchSkipsShouldBeLeftForAWorkerThatWantsNoMore() {
    queue.take(samples(3), ANY);

    assertThat(queue.take(Work.whole(1), WHOLE)).isEqualTo(new Samples(8, 1, BATCH));
    assertThat(queue.take(Work.whole(1), ANY)).isEqualTo(new Samples(16, 1, BATCH));
    assertThat(queue.take(samples(4), ANY)).isEqualTo(new Samples(3, 1, 4));
  }

  @Test
  void samplesThatAreKeptApartShouldNotCountAsFresh() {
    queue.take(Work.whole(2), ANY);
    queue.giveBack(new Range(8, 16), false);
    assertThat(queue.take(Work.whole(1), FRESH)).isEqualTo(new Samples(8, 1, BATCH));

    queue.giveBack(new Range(8, 16), true);
    assertThat(queue.take(Work.whole(1), FRESH)).isEqualTo(new Samples(16, 1, BATCH));
  }

  @Test
  void aBatchWithHolesShouldBeCompletedForWorkersThatCannotDivideIt() {
    queue.take(Work.whole(20), ANY);
    queue.giveBack(new Range(9, 11), false);
    queue.giveBack(new Range(13, 18), false);
    assertThat(queue.take(Work.whole(1), WHOLE)).isNull();

    assertThat(queue.completeBatch()).as("samples that are repeated").isEqualTo(3);

    assertThat(queue.take(Work.whole(2), WHOLE)).isEqualTo(new Samples(8, 1, BATCH));
    assertThat(queue.returned()).containsExactly(new Range(16, 18));
  }
}
