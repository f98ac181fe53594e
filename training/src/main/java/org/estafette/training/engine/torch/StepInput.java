package org.estafette.training.engine.torch;

import java.nio.IntBuffer;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.reward.ScoredTurn;
import org.estafette.algorithm.reward.Turns;

/** What the engine computes a loss on, as the {@code read} of that loss expects it. */
sealed interface StepInput {
  /** Describes the data in a request. */
  Map<String, ?> fields();

  /** The ints and floats of the data. */
  int words();

  void write(IntBuffer data);

  /** A batch of the run's data. */
  record Examples(Batch.Tokens batch) implements StepInput {
    @Override
    public Map<String, ?> fields() {
      return Map.of("rows", batch.size(), "length", batch.length());
    }

    @Override
    public int words() {
      return 2 * batch.tokens();
    }

    @Override
    public void write(IntBuffer data) {
      data.put(batch.inputs(), 0, batch.tokens()).put(batch.targets(), 0, batch.tokens());
    }
  }

  /** The model's own answers. */
  record Answers(Turns turns) implements StepInput {
    @Override
    public Map<String, ?> fields() {
      List<?> lengths =
          turns.learned().stream()
              .map(turn -> List.of(turn.context().length, turn.advantages().length))
              .toList();
      return Map.of("terms", turns.stepTokens(), "turns", lengths);
    }

    @Override
    public int words() {
      return turns.learned().stream()
          .mapToInt(turn -> turn.context().length + 3 * turn.advantages().length)
          .sum();
    }

    @Override
    public void write(IntBuffer data) {
      for (ScoredTurn turn : turns.learned()) {
        data.put(turn.context()).put(turn.completion().tokens());
        for (float each : turn.completion().logProbabilities()) {
          data.put(Float.floatToRawIntBits(each));
        }
        for (double each : turn.advantages()) {
          data.put(Float.floatToRawIntBits((float) each));
        }
      }
    }
  }
}
