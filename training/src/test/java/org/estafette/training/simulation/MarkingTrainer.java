package org.estafette.training.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.StepNumbers;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.run.RunParts;

/**
 * Reads its batches, but in place of learning marks each round in a parameter of its own. A model
 * thus shows which rounds are in it, whatever their weights.
 */
final class MarkingTrainer implements LocalTrainer {
  /** A round's loss is 1 plus its number in this unit, so that the run's metrics name it. */
  private static final double UNIT = 1e-6;

  /**
   * @param examples the tokens of each
   */
  record Round(int number, int steps, List<String> examples) {
    boolean isIn(FlatVector model) {
      return model.get(number) != 0;
    }
  }

  private final RunParts parts;
  private final List<Round> rounds;
  private Batch.Tokens batch;
  private int number;

  /**
   * @param rounds of all workers, by number
   */
  MarkingTrainer(RunParts parts, List<Round> rounds) {
    this.parts = parts;
    this.rounds = rounds;
    this.batch = (Batch.Tokens) parts.dataset().newBatch(parts.config().model().stepBatch());
  }

  /** A model in which no round is marked. */
  static ServerState zeros(RunParts parts) {
    try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(1, _ -> {}))) {
      ServerState state = run.model();
      state.vectors().get(ServerState.PARAMETERS).fill(0);
      return state;
    }
  }

  static int numberOf(double loss) {
    return (int) Math.round((loss - 1) / UNIT);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    List<String> examples = new ArrayList<>();
    long tokens = 0;
    int steps = 0;
    int whole = parts.config().model().stepBatch();
    StepSamples first = StepSamples.firstOf(order, whole);
    batch = (Batch.Tokens) parts.dataset().newBatch(first.count());
    for (; steps < order.steps() && !interrupted.getAsBoolean(); steps++) {
      parts
          .feed()
          .batches(0)
          .fill(batch, order.shard(), StepNumbers.beginningAt(first.firstAfter(steps), whole));
      if (parts.dataset() instanceof TokenDataset) {
        tokens += addWindows(examples);
      } else {
        tokens += batch.unpadded();
        addExamples(examples);
      }
    }
    number = rounds.size();
    rounds.add(new Round(number, steps, examples));
    return new TrainedRound(steps, tokens, 1 + number * UNIT, 1, 0.1 * steps);
  }

  /** Takes the batch's windows, and returns their tokens. */
  private long addWindows(List<String> windows) {
    int length = batch.length();
    for (int row = 0; row < batch.size(); row++) {
      windows.add(
          Arrays.toString(Arrays.copyOfRange(batch.inputs(), row * length, (row + 1) * length)));
    }
    return batch.tokens();
  }

  private void addExamples(List<String> examples) {
    int length = batch.inputs().length / batch.size();
    int start = 0;
    for (int i = 0; i < batch.inputs().length; i++) {
      start = i % length == 0 ? i : start;
      if (batch.targets()[i] == Batch.Tokens.END) {
        examples.add(Arrays.toString(Arrays.copyOfRange(batch.inputs(), start, i + 1)));
        start = i + 1;
      }
    }
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    into.fill(0);
    into.set(number, 1);
  }

  @Override
  public long dimension() {
    return parts.model().layout().length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void load(FlatVector parameters) {}

  @Override
  public void startOverlap() {}

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    return PendingCopy.DONE;
  }

  @Override
  public void endOverlap() {}

  @Override
  public TrainerState state() {
    return new TrainerState(0, List.of());
  }

  @Override
  public void restore(TrainerState state) {}

  @Override
  public void close() {}
}
