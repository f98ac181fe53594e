package org.estafette.format.chat;

import java.util.BitSet;
import java.util.List;
import org.estafette.algorithm.data.Example;

/**
 * An example or a pair, at its full length. A record makes several if its answers need prompts of
 * their own.
 *
 * @param place its file and position
 * @param sides one example, or the chosen and the rejected one
 * @param answered whether it has anything to learn, within the context or not
 * @param record the number of the record that it comes from
 * @param alike the tokens with which both sides of a pair begin, if that is checked; otherwise 0
 * @param prompt a hash that records share if they ask the same
 */
public record EncodedRecord(
    String place, List<Example> sides, boolean answered, long record, int alike, long prompt) {
  public enum Fate {
    WHOLE,
    /** The record is cut to the context length. */
    CUT,
    /** It is left out, because nothing that counts is within the context. */
    TOO_LONG,
    /** It is left out, because no token counts. */
    NOTHING_TO_LEARN,
    /** It is left out, because both answers are the same within the context. */
    ALIKE
  }

  /** Tokens of its longer side. */
  public int length() {
    return Math.max(sides.getFirst().length(), sides.getLast().length());
  }

  public Fate fate(int context) {
    if (cut(context).stream().allMatch(side -> side.counted() > 0)) {
      if (alike >= Math.min(context, length())) {
        return Fate.ALIKE;
      }
      return length() > context ? Fate.CUT : Fate.WHOLE;
    }
    return answered && length() > context ? Fate.TOO_LONG : Fate.NOTHING_TO_LEARN;
  }

  /** The examples without the tokens beyond the context. */
  public List<Example> cut(int context) {
    return sides.stream()
        .map(side -> side.length() <= context ? side : cut(side, context))
        .toList();
  }

  private static Example cut(Example whole, int length) {
    BitSet counted = new BitSet();
    for (int i = 0; i < length; i++) {
      counted.set(i, whole.counts(i));
    }
    return new Example(whole.tokens(0, length), counted, whole.origin());
  }
}
