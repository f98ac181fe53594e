package org.estafette.actor.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.junit.jupiter.api.Test;

final class EndedThreadTest {
  /** The actor learns of its thread's end by a message, and may order a round before that. */
  @Test
  void aRoundForATrainingThreadThatHasEndedShouldLeakNoVector() throws InterruptedException {
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, 16);
    TrainingThread thread =
        new TrainingThread(
            "ended",
            () -> {
              throw new IllegalStateException("no device");
            },
            pool::lease,
            new WorkerFaults(null, () -> {}),
            _ -> {});
    thread.start();
    thread.join();

    thread.train(1, 1, null, null, pool.lease(), List.of(pool.lease()));
    thread.endOverlap(1, 2, null, pool.lease());

    assertThat(pool.outstanding()).isZero();
  }
}
