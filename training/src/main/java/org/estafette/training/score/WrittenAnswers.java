package org.estafette.training.score;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A model's answers in a form that can be saved, so that they can be judged again without the
 * model.
 *
 * @param task a hash of the questions and of the room for the answers
 * @param each in the order in which the questions are asked
 */
public record WrittenAnswers(int task, List<Written> each) {
  /** An answer. {@code ended} is false if it was cut off. */
  record Written(List<Integer> tokens, boolean ended) {
    static Written of(Answer answer) {
      return new Written(IntStream.of(answer.tokens()).boxed().toList(), answer.ended());
    }

    int[] array() {
      return tokens.stream().mapToInt(token -> token).toArray();
    }
  }
}
