package org.estafette.lab.experiment.compression;

import java.util.List;
import java.util.function.IntFunction;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.Momentum;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.Rounds;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.Float32Vector;

/** Four workers that learn a {@link RandomNetwork} in rounds of 20 steps. */
final class NetworkRuns implements AutoCloseable {
  static final int WORKERS = 4;
  static final int LOCAL_STEPS = 20;
  static final int STEPS = 2000;
  static final double RATE = 0.0005;

  private final RandomNetwork task;

  NetworkRuns(Effort effort) {
    this.task = new RandomNetwork(WORKERS, new Partition.Iid(), effort.seed());
  }

  RandomNetwork task() {
    return task;
  }

  List<DeviceTrainer> workers() {
    return task.workers(new Momentum(0.9, false, 0), RATE);
  }

  /** The excess loss that a run ends with. */
  double loss(OuterRule rule, IntFunction<? extends Sender> senders) {
    List<DeviceTrainer> workers = workers();

    Float32Vector x = task.start();
    LinearOuter server = new LinearOuter(rule, x.length(), x.precision());
    double loss =
        new Rounds(x, workers, server)
            .through(senders)
            .rounds(STEPS / LOCAL_STEPS, LOCAL_STEPS, 1, () -> task.excess(x));
    workers.forEach(DeviceTrainer::close);
    return loss;
  }

  @Override
  public void close() {
    task.close();
  }
}
