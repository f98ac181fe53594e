package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.estafette.algorithm.train.TrainOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BufferDampingTest {
  /** The weights that are worst for buffers grow with the root of a worker's speed. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 16, 64})
  void theLargestWeightsShouldMoveBuffersExactlyToTheirTarget(int workers) {
    double[] speeds = new SplittableRandom(1).doubles(workers, 0.1, 1).toArray();
    double all = Arrays.stream(speeds).sum();
    double moved = 0;
    for (double speed : speeds) {
      TrainOrder order = new TrainOrder(1, 0, 0, 0, all / speed);
      moved += Math.sqrt(speed / all) * BufferDamping.BY_STRIDE.factor(order);
    }
    assertThat(moved).isCloseTo(1, within(1e-9));
  }
}
