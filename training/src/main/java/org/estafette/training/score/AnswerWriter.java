package org.estafette.training.score;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.algorithm.model.TextGenerator.Prompt;
import org.estafette.format.answer.AnswerParser;
import org.estafette.format.answer.ParsedAnswer;
import org.estafette.format.chat.Question;
import org.estafette.training.config.section.EvaluationSection;

/**
 * Has a model answer questions with its likeliest tokens. An answer that needs more room is
 * continued in further passes, since the longest limit decides how many answers fit into a batch.
 *
 * @param context the most tokens that the model can read
 * @param limits on the tokens of an answer; 0 for one that follows the expected answer
 * @param reasoning further tokens for an answer that reasons within such a limit
 */
record AnswerWriter(
    AnswerParser parser, int context, ToIntFunction<Question> limits, int reasoning) {
  /** An answer may have twice the tokens of the expected one, and at least so many. */
  private static final int LEAST_TOKENS = 128;

  /** Prompts that a generator gets at once. */
  private static final int GROUP = 256;

  /**
   * @param expected each question with its expected answer, as if the model had written that
   * @param progress receives the number of answers that have yet to end, before each pass
   */
  List<Answer> write(TextGenerator model, List<Answer> expected, IntConsumer progress) {
    List<Draft> drafts = expected.stream().map(Draft::new).toList();
    List<Draft> sorted = new ArrayList<>(drafts);
    sorted.sort(Comparator.comparing(draft -> draft.prompt, Arrays::compare));
    for (int from = 0; from < sorted.size(); from += GROUP) {
      int to = Math.min(sorted.size(), from + GROUP);
      List<Draft> open = new ArrayList<>(sorted.subList(from, to));
      while (!open.isEmpty()) {
        progress.accept(sorted.size() - to + open.size());
        List<int[]> written =
            model.complete(open.stream().map(Draft::next).toList(), parser.stops());
        for (int i = 0; i < open.size(); i++) {
          open.get(i).add(written.get(i));
        }
        open.removeIf(draft -> draft.ended || draft.step() <= 0);
      }
    }
    return drafts.stream().map(Draft::answer).toList();
  }

  private final class Draft {
    private final Answer right;
    private final int[] prompt;
    private final int usual;
    private final int limit;
    private int[] tokens = {};
    private int allowed;
    private boolean ended;

    Draft(Answer right) {
      this.right = right;
      this.prompt = right.question().prompt();
      this.usual = Math.max(LEAST_TOKENS, 2 * right.tokens().length);
      this.limit = limits.applyAsInt(right.question());
      this.allowed = limit > 0 ? limit : usual;
    }

    /** The tokens of the next pass, which at most doubles the answer. */
    int step() {
      int room = Math.min(allowed, context + 1 - prompt.length) - tokens.length;
      return Math.min(room, Math.max(usual, tokens.length));
    }

    Prompt next() {
      return new Prompt(joined(prompt, tokens), asked());
    }

    /** One more token shows whether an answer that fills its limit is complete. */
    private int asked() {
      boolean last = tokens.length + step() == allowed && prompt.length + allowed <= context;
      return step() + (last ? 1 : 0);
    }

    void add(int[] more) {
      ended = more.length < asked();
      tokens = joined(tokens, Arrays.copyOf(more, Math.min(more.length, step())));
      if (!ended && limit == 0) {
        allowed = usual + Math.min(reasoningTokens(), EvaluationSection.REASONING_TOKENS);
      } else if (!ended && tokens.length == limit && parser.reasons(prompt, tokens)) {
        allowed = limit + reasoning;
      }
    }

    /** The tokens before the result; unlimited while the model reasons. */
    private int reasoningTokens() {
      ParsedAnswer all = parser.parse(prompt, tokens);
      if (all.reasoningOpen() || all.reasoning().isEmpty()) {
        return all.reasoningOpen() ? Integer.MAX_VALUE : 0;
      }
      int lacking = 0;
      int enough = tokens.length;
      while (enough - lacking > 1) {
        int middle = (lacking + enough) / 2;
        ParsedAnswer part = parser.parse(prompt, Arrays.copyOf(tokens, middle));
        if (!part.reasoningOpen() && part.reasoning().equals(all.reasoning())) {
          enough = middle;
        } else {
          lacking = middle;
        }
      }
      return enough;
    }

    Answer answer() {
      return right.rewritten(tokens, ended, parser);
    }
  }

  private static int[] joined(int[] first, int[] second) {
    return IntStream.concat(IntStream.of(first), IntStream.of(second)).toArray();
  }
}
