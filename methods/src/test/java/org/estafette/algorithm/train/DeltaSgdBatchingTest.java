package org.estafette.algorithm.train;

import org.estafette.methods.train.DeltaSgd;
import org.junit.jupiter.api.Test;

/** Unlike plain SGD, this optimizer evaluates the batches of a step again. */
class DeltaSgdBatchingTest {
  @Test
  void stepsShouldNotDependOnHowTheirExamplesAreBatched() {
    new CountedTokensTest().assertIndependentOfBatching(new DeltaSgd(0.5, 0.1, 0.1, 0, false));
  }
}
