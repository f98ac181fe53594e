package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** A text that is trained on as a whole, such as a chat, and the tokens of it that are learned. */
public final class Example {
  /** What a reader knows about an example beside its tokens. */
  public interface Origin {}

  private final int[] tokens;
  private final BitSet counted;
  private final @Nullable Origin origin;

  /**
   * Takes over both arguments.
   *
   * @param counted the positions whose tokens the model learns to predict; the first token follows
   *     nothing, so it never counts
   */
  public Example(int[] tokens, BitSet counted) {
    this(tokens, counted, null);
  }

  public Example(int[] tokens, BitSet counted, @Nullable Origin origin) {
    this.origin = origin;
    this.tokens = tokens;
    this.counted = counted;
    counted.clear(0);
    counted.clear(tokens.length, Math.max(tokens.length, counted.length()));
  }

  /** The example's origin; null unless its reader keeps one. */
  public @Nullable Origin origin() {
    return origin;
  }

  public int length() {
    return tokens.length;
  }

  public int token(int position) {
    return tokens[position];
  }

  /** The tokens from {@code from} to just before {@code to}. */
  public int[] tokens(int from, int to) {
    return Arrays.copyOfRange(tokens, from, to);
  }

  public boolean counts(int position) {
    return counted.get(position);
  }

  public int counted() {
    return counted.cardinality();
  }

  /** The position after the last token that counts; 0 if none does. */
  public int answerEnd() {
    return counted.length();
  }

  /** Where the last stretch of counted tokens begins; 0 if there is none. */
  public int answerStart() {
    return counted.previousClearBit(answerEnd() - 1) + 1;
  }

  /** Writes inputs and targets into a batch, from index {@code at} on. */
  public void copyTo(Batch.Tokens batch, int at) {
    System.arraycopy(tokens, 0, batch.inputs(), at, tokens.length);
    for (int i = 1; i < tokens.length; i++) {
      batch.targets()[at + i - 1] = counted.get(i) ? tokens[i] : Batch.Tokens.IGNORED;
    }
    batch.targets()[at + tokens.length - 1] = Batch.Tokens.END;
  }
}
