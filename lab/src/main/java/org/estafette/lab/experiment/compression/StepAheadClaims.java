package org.estafette.lab.experiment.compression;

import static org.estafette.lab.experiment.ExperimentResult.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.Momentum;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.Rounds;
import org.estafette.memory.Float32Vector;

/** Error feedback with gradients taken at x − e, and with errors averaged across workers. */
final class StepAheadClaims implements CompressionClaims {
  private static final int WORKERS = 4;
  private static final int STEPS = 600;
  private static final int MEASURED = 100;
  private static final int PERIOD = 20;
  private static final double RATE = 0.05;

  @Override
  public List<Claim> measure(Effort effort) {
    Compressor signs = Compressors.scaledSign();
    double[] alike = losses(new Partition.Iid(), signs, effort);
    Compressor few = Compressors.largest((int) RandomNetwork.layout().length() / 100);
    double[] different = losses(new Partition.Dirichlet(0.3), few, effort);
    return List.of(
        new Claim(
            "a lower loss than plain error feedback with scaled signs",
            text(
                "excess loss %.0f against %.0f thousandths; %.0f with errors averaged every 20"
                    + " steps",
                alike[1], alike[0], alike[2]),
            alike[1] < alike[0]),
        new Claim(
            "the same with 1 % of the elements where workers' data differ, and a lower one still"
                + " with errors averaged every 20 steps",
            text("%.0f, averaged %.0f; plain %.0f", different[1], different[2], different[0]),
            different[2] < different[1] && different[1] < different[0]));
  }

  /** With plain error feedback, stepping ahead, and stepping ahead with averaged errors. */
  private static double[] losses(Partition partition, Compressor compressor, Effort effort) {
    try (RandomNetwork task = new RandomNetwork(WORKERS, partition, effort.seed())) {
      return new double[] {
        loss(task, compressor, LossySender::withFeedback, false),
        loss(task, compressor, LossySender::steppingAhead, false),
        loss(task, compressor, LossySender::steppingAhead, true)
      };
    }
  }

  private static double loss(
      RandomNetwork task,
      Compressor compressor,
      BiFunction<Integer, Compressor, LossySender> kind,
      boolean averaged) {
    Float32Vector x = task.start();
    int n = (int) x.length();
    List<LossySender> senders =
        IntStream.range(0, WORKERS).mapToObj(k -> kind.apply(n, compressor)).toList();
    List<DeviceTrainer> workers = task.workers(new Momentum(0.9, false, 0), RATE);
    Rounds run = new Rounds(x, workers, Rounds.averaging(x)).through(senders::get);
    List<Double> losses = new ArrayList<>();
    for (int step = 1; step <= STEPS; step++) {
      if (averaged && step % PERIOD == 0) {
        LossySender.average(senders);
      }
      run.round(1);
      if (step > STEPS - MEASURED && step % 10 == 0) {
        losses.add(task.excess(x));
      }
    }
    workers.forEach(DeviceTrainer::close);
    return losses.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
  }
}
