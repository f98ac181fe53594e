package org.estafette.training.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A checkpoint gets the optimizer of its own version, whatever the worker is doing. */
@Timeout(20)
final class OptimizerSnapshotTest {
  private final OptimizerSnapshot snapshot = new OptimizerSnapshot();
  private long optimizerStep;

  private final LocalTrainer trainer =
      (LocalTrainer)
          Proxy.newProxyInstance(
              LocalTrainer.class.getClassLoader(),
              new Class<?>[] {LocalTrainer.class},
              (_, method, arguments) -> {
                if (method.getName().equals("restore")) {
                  optimizerStep = ((TrainerState) arguments[0]).optimizerStep();
                }
                return state(optimizerStep);
              });

  @BeforeEach
  void applyTheFirstRound() throws InterruptedException {
    snapshot.serve(0);
    train(0);
    snapshot.serve(1);
  }

  @Test
  void aCheckpointShouldWaitForTheStateOfItsVersion() throws Exception {
    snapshot.reserve(1);
    var saved = blocked(() -> Optional.ofNullable(snapshot.await(1)));
    train(1);
    assertThat(saved.get()).contains(state(1));
  }

  @Test
  void aRoundShouldWaitForACheckpointThatReadsTheCopy() throws Exception {
    snapshot.reserve(1);
    train(1);
    var next =
        blocked(() -> {
          train(2);
          return optimizerStep;
        });
    assertThat(snapshot.await(1)).isEqualTo(state(1));
    snapshot.release();
    assertThat(next.get()).isEqualTo(3);
  }

  @Test
  void theLastCheckpointShouldHaveTheLastRound() throws Exception {
    snapshot.finish(trainer);
    snapshot.reserve(1);
    assertThat(snapshot.await(1)).isEqualTo(state(1));
  }

  @Test
  void theLastCheckpointShouldLackARoundThatCameTooLate() throws Exception {
    train(1);
    snapshot.finish(trainer);
    snapshot.reserve(1);
    assertThat(snapshot.await(1)).isEqualTo(state(1));
  }

  @Test
  void aCheckpointShouldNotWaitForAWorkerThatHasFailed() throws Exception {
    snapshot.reserve(1);
    var saved = blocked(() -> Optional.ofNullable(snapshot.await(1)));
    snapshot.abandon();
    assertThat(saved.get()).isEmpty();
  }

  @Test
  void aResumedWorkerShouldGoOnFromTheSavedState() throws Exception {
    snapshot.set(7, state(5));
    train(7);
    assertThat(optimizerStep).isEqualTo(6);
  }

  private void train(long step) throws InterruptedException {
    TrainOrder order = new TrainOrder(1, 0, step, (double) step, 1);
    snapshot.beginRound(trainer, order);
    optimizerStep++;
    snapshot.endRound(order, 1);
  }

  private static TrainerState state(long step) {
    return new TrainerState(step, List.of());
  }

  private static <T> FutureTask<T> blocked(Callable<T> work) throws InterruptedException {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = Thread.ofPlatform().daemon().start(task);
    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
    assertThat(task.isDone()).isFalse();
    return task;
  }
}
