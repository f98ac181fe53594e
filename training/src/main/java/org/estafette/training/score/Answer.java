package org.estafette.training.score;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.format.answer.AnswerParser;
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
  /** A question with its expected answer, as if the model had written that. */
  static Answer asExpected(Question question, AnswerParser parser) {
    int[] tokens = parser.untilStop(question.answer());
    ParsedAnswer parsed = parser.parseLike(tokens, question.prompt(), tokens);
    return new Answer(question, parsed, parsed, tokens, true);
  }

  /** Another answer in place of this expected one. */
  Answer rewritten(int[] other, boolean hasEnded, AnswerParser parser) {
    int[] prompt = question.prompt();
    ParsedAnswer parsed =
        hasEnded ? parser.parseLike(tokens, prompt, other) : parser.parse(prompt, other);
    return new Answer(question, expected, parsed, other, hasEnded);
  }

  Answer withExpectedText() {
    return new Answer(question, expected, expected, tokens, true);
  }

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
