package org.estafette.algorithm.loss;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.notice.Texts;

/**
 * Unpacks a batch of preferences, one answer at a time: the first chosen one, its rejected one, the
 * second chosen one, and so on. Allocates nothing, and is not thread-safe.
 */
final class AnswerCursor {
  private final Batch.Tokens answer;
  private Batch.Tokens batch;

  /** Where the next chosen and the next rejected answer are looked for. */
  private final int[] positions = new int[2];

  private int side;
  private int length;

  /**
   * @param context tokens of a sequence
   */
  AnswerCursor(int context) {
    this.answer = Batch.Tokens.of(1, context);
    this.batch = answer;
  }

  /**
   * The number of answers in a batch, two for each pair.
   *
   * @throws IllegalArgumentException if they don't form pairs
   */
  static int answers(Batch batch) {
    Batch.Tokens tokens = (Batch.Tokens) batch;
    int all = 0;
    for (int row = 0; row < tokens.size(); row += 2) {
      int chosen = examples(tokens, row);
      int rejected = row + 1 < tokens.size() ? examples(tokens, row + 1) : 0;
      if (chosen != rejected) {
        throw new IllegalArgumentException(
            Texts.format(
                "sequence %d has %d chosen answers, and the next %d rejected ones (expected pairs)",
                row, chosen, rejected));
      }
      all += chosen + rejected;
    }
    return all;
  }

  private static int examples(Batch.Tokens tokens, int row) {
    int count = 0;
    for (int i = row * tokens.length(); i < (row + 1) * tokens.length(); i++) {
      count += tokens.targets()[i] == Batch.Tokens.END ? 1 : 0;
    }
    return count;
  }

  /** Moves before the first answer of a batch, and returns the number of its answers. */
  int begin(Batch preferences) {
    batch = (Batch.Tokens) preferences;
    positions[0] = 0;
    positions[1] = batch.length();
    side = 0;
    return answers(batch);
  }

  /** The next answer with its prompt, alone in a batch that the next call overwrites. */
  Batch next() {
    int[] targets = batch.targets();
    int from = positions[side];
    while (from / batch.length() % 2 != side || targets[from] == Batch.Tokens.PADDING) {
      from = (from / batch.length() + 1) * batch.length();
    }
    int last = from;
    while (targets[last] != Batch.Tokens.END) {
      last++;
    }
    length = last + 1 - from;
    System.arraycopy(batch.inputs(), from, answer.inputs(), 0, length);
    System.arraycopy(targets, from, answer.targets(), 0, length);
    Arrays.fill(answer.inputs(), length, answer.length(), 0);
    Arrays.fill(answer.targets(), length, answer.length(), Batch.Tokens.PADDING);
    positions[side] = last + 1;
    side = 1 - side;
    return answer;
  }

  /** A hash of the current answer: its tokens, its prompt, and which of them count. */
  long key() {
    long key = length;
    for (int i = 0; i < length; i++) {
      key = CounterRandom.key(key, answer.inputs()[i], answer.targets()[i]);
    }
    return key;
  }
}
