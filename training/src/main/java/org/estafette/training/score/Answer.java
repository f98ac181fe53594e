package org.estafette.training.score;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.format.answer.ParsedAnswer;
import org.estafette.format.chat.Question;

/**
 * What a model has written for a question.
 *
 * @param expected the answer in the data
 * @param tokens of what was written
 * @param ended false if it was cut off
 */
public record Answer(
    Question question, ParsedAnswer expected, ParsedAnswer written, int[] tokens, boolean ended) {
  /** The expected result, and any others that the data accepts. */
  List<String> accepted() {
    return Stream.concat(
            Stream.of(expected.result()), question.alternatives().stream().map(String::strip))
        .toList();
  }

  /** Whether the model has ended its turn without a text or a call. */
  boolean isEmpty() {
    return ended && written.result().isEmpty();
  }
}
