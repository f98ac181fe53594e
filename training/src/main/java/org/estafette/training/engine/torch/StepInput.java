package org.estafette.training.engine.torch;

import java.nio.IntBuffer;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.reward.Group;
import org.estafette.algorithm.reward.Grpo;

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

  /**
   * The groups of a step that have a gradient.
   *
   * @param stepTokens of all the step's answers, over which the loss is the mean
   */
  record Answers(Grpo method, List<Group> groups, int stepTokens) implements StepInput {
    static Answers of(Grpo method, List<Group> all) {
      return new Answers(
          method,
          all.stream().filter(method::learnsFrom).toList(),
          all.stream().mapToInt(Group::answerTokens).sum());
    }

    int tokens() {
      return groups.stream().mapToInt(Group::answerTokens).sum();
    }

    @Override
    public Map<String, ?> fields() {
      return Map.of("terms", stepTokens, "groups", groups.stream().map(this::describe).toList());
    }

    private Map<String, Object> describe(Group group) {
      return Map.of(
          "prompt", group.prompt().length,
          "answers", group.answers().stream().map(answer -> answer.tokens().length).toList(),
          "advantages", method.advantages(group));
    }

    @Override
    public int words() {
      return groups.stream().mapToInt(group -> group.prompt().length).sum() + 2 * tokens();
    }

    @Override
    public void write(IntBuffer data) {
      for (Group group : groups) {
        data.put(group.prompt());
        for (Completion answer : group.answers()) {
          data.put(answer.tokens());
          for (float each : answer.logProbabilities()) {
            data.put(Float.floatToRawIntBits(each));
          }
        }
      }
    }
  }
}
