package org.estafette.training.feature.stages;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;

/**
 * Deals the examples of a step out to more sequences than they were packed in, all about equally
 * full. The step keeps its examples, and so its gradient, but has more micro-batches. Not
 * thread-safe.
 */
final class DealtExamples implements BatchSource {
  private record Span(int from, int length) {}

  private final BatchSource source;
  private final Batch.Tokens packed;

  /**
   * @param packed takes each step as the source fills it
   */
  DealtExamples(BatchSource source, Batch.Tokens packed) {
    this.source = source;
    this.packed = packed;
  }

  /**
   * The tokens that a sequence gets at most. An example that is not the first in its sequence has
   * {@code sequences} longer ones before it, and goes to one that is at most as full as the mean.
   *
   * @param tokens of a step at most
   * @param longest example
   */
  static long length(long tokens, int longest, int sequences) {
    return Math.max(longest, tokens / sequences + tokens / (sequences + 1));
  }

  /**
   * Fills a batch that has at least as many sequences as a packed one. They are as long as those,
   * or have the {@link #length}.
   */
  @Override
  public void fill(Batch batch, int shard, long step) {
    source.fill(packed, shard, step);
    Batch.Tokens into = (Batch.Tokens) batch;
    clear(into);
    if (!deal(into)) {
      clear(into);
      copy(new Span(0, packed.tokens()), into, 0);
    }
  }

  /**
   * Puts the longest examples first, each into the emptiest sequence; false if one does not fit
   * that way.
   */
  private boolean deal(Batch.Tokens into) {
    int[] filled = new int[into.size()];
    for (Span example : examples()) {
      int emptiest = 0;
      for (int s = 1; s < filled.length; s++) {
        emptiest = filled[s] < filled[emptiest] ? s : emptiest;
      }
      if (filled[emptiest] + example.length() > into.length()) {
        return false;
      }
      copy(example, into, emptiest * into.length() + filled[emptiest]);
      filled[emptiest] += example.length();
    }
    return true;
  }

  private List<Span> examples() {
    List<Span> examples = new ArrayList<>();
    int[] targets = packed.targets();
    int from = 0;
    for (int i = 0; i < packed.tokens(); i++) {
      if (targets[i] == Batch.Tokens.PADDING) {
        from = i + 1;
      } else if (targets[i] == Batch.Tokens.END || (i + 1) % packed.length() == 0) {
        examples.add(new Span(from, i + 1 - from));
        from = i + 1;
      }
    }
    examples.sort(Comparator.comparingInt(Span::length).reversed());
    return examples;
  }

  private void copy(Span span, Batch.Tokens into, int at) {
    System.arraycopy(packed.inputs(), span.from(), into.inputs(), at, span.length());
    System.arraycopy(packed.targets(), span.from(), into.targets(), at, span.length());
  }

  private static void clear(Batch.Tokens batch) {
    Arrays.fill(batch.inputs(), 0);
    Arrays.fill(batch.targets(), Batch.Tokens.PADDING);
  }
}
