package org.estafette.training.reward;

import java.util.List;
import java.util.stream.Stream;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.format.chat.Question;
import org.estafette.notice.Texts;
import org.estafette.training.score.Grades;
import org.estafette.training.score.Problems;

/**
 * Finds what no sampler of the run can have sent. Each method returns the fault, or an empty text.
 *
 * @param vocabulary of the model, which may be larger than the tokenizer's
 */
record AnswerCheck(Problems problems, RewardTask.Size size, int vocabulary) {
  /** Checks what bounds the memory for a group, without reading its tokens. */
  String ofPiece(SampledGroup piece) {
    int longest = piece.answers().stream().mapToInt(List::size).max().orElse(0);
    int claimed = piece.claimed().size();
    return Stream.of(
            range("step", piece.step(), 0, Long.MAX_VALUE),
            range("problem", piece.problem(), 0, problems.questions().size() - 1),
            range("first answer", piece.first(), 0, size.group() - 1),
            range("answers", piece.answers().size(), 1, size.group() - piece.first()),
            range("tokens", longest, 1, size.tokens()),
            claimed == 0 ? "" : range("rewards", claimed, size.group(), size.group()))
        .filter(fault -> !fault.isEmpty())
        .findFirst()
        .orElse("");
  }

  String ofTokens(SampledGroup group) {
    Question question = problems.questions().get(group.problem());
    for (int i = 0; i < size.group(); i++) {
      int[] tokens = group.tokens(i);
      for (int token : tokens) {
        if (token < 0 || token >= vocabulary) {
          return range("token", token, 0, vocabulary - 1);
        }
      }
      int most = problems.answerTokens(question, tokens);
      if (tokens.length != Math.min(most, problems.parser().untilStop(tokens).length + 1)) {
        return Texts.format(
            "an answer has %s tokens (expected it to end with its first stop token, or after %s)",
            tokens.length, most);
      }
    }
    return "";
  }

  /**
   * A missing reward contradicts none, since a pattern may run out of stack on one machine only.
   */
  String ofClaim(SampledGroup group, Grades grades) {
    for (int i = 0; i < group.claimed().size(); i++) {
      if (Math.abs(group.claimed().get(i) - grades.total()[i]) > 0) {
        return Texts.format(
            "it claims the reward %s for an answer to problem %s (expected %s)",
            group.claimed().get(i), group.problem(), grades.total()[i]);
      }
    }
    return "";
  }

  private static String range(String what, long seen, long least, long most) {
    return seen >= least && seen <= most
        ? ""
        : what + "=" + seen + " (expected " + least + " … " + most + ")";
  }
}
