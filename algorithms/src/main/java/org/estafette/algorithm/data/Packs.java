package org.estafette.algorithm.data;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Examples divided into packs, each of which fills one sequence. A pack of preferences fills two:
 * one with the chosen answers, and one with the rejected ones.
 *
 * <p>The examples keep their order, and a pack ends where the next would not fit. Sorting them by
 * length would pack more tightly, but models skip padding, and a step would be no fair sample.
 *
 * <p>Every epoch is packed anew. A token attends only to its own example, and positions begin anew
 * in each, so loss and gradient equal those of separate examples within 1e-5.
 */
final class Packs {
  private final List<Example> examples;
  private final int sides;
  private final int[] samples;

  /** Where each pack begins in {@link #samples}, and the end of the last. */
  private final int[] starts;

  /**
   * @param sides examples of a sample: 2 for preferences, otherwise 1
   * @param samples in their order; sample k begins with example k·sides
   * @param limit tokens up to which a sequence is filled; a longer example is left alone in its own
   */
  Packs(List<Example> examples, int sides, int[] samples, int limit) {
    this.examples = examples;
    this.sides = sides;
    this.samples = samples;
    int[] found = new int[samples.length + 1];
    int[] filled = new int[sides];
    int count = 0;
    for (int i = 0; i < samples.length; i++) {
      boolean fits = i > 0;
      for (int side = 0; side < sides; side++) {
        fits &= filled[side] + example(i, side).length() <= limit;
      }
      if (!fits) {
        found[count++] = i;
        Arrays.fill(filled, 0);
      }
      for (int side = 0; side < sides; side++) {
        filled[side] += example(i, side).length();
      }
    }
    found[count] = samples.length;
    this.starts = Arrays.copyOf(found, count + 1);
  }

  int count() {
    return starts.length - 1;
  }

  /**
   * The tokens of the packs from {@code from} to just before {@code to}, as far as there are any.
   */
  long tokens(int from, long to) {
    long tokens = 0;
    for (int i = starts[from]; i < starts[(int) Math.min(to, count())]; i++) {
      for (int side = 0; side < sides; side++) {
        tokens += example(i, side).length();
      }
    }
    return tokens;
  }

  /** The samples of those packs, as far as there are any. */
  int[] samples(int from, long to) {
    return Arrays.copyOfRange(
        samples, starts[Math.min(from, count())], starts[(int) Math.min(to, count())]);
  }

  /** Fills a batch with the sequences from {@code first} on. Those beyond the last are padding. */
  void fill(Batch.Tokens batch, long first) {
    fill(batch, first, _ -> true);
  }

  /** Fills a batch with the sequences from {@code first} on. After the last comes the first. */
  void fillEndlessly(Batch.Tokens batch, long first) {
    for (int row = 0; row < batch.size(); row++) {
      fillRow(batch, row, Math.floorMod(first + row, count() * sides), _ -> true);
    }
  }

  /** As {@link #fill(Batch.Tokens, long)}, with only the samples whose numbers are wanted. */
  void fill(Batch.Tokens batch, long first, IntPredicate wanted) {
    for (int row = 0; row < batch.size(); row++) {
      fillRow(batch, row, first + row, wanted);
    }
  }

  private void fillRow(Batch.Tokens batch, int row, long sequence, IntPredicate wanted) {
    long pack = sequence / sides;
    int side = (int) (sequence % sides);
    int at = row * batch.length();
    int end = at + batch.length();
    if (pack < count()) {
      for (int i = starts[(int) pack]; i < starts[(int) pack + 1]; i++) {
        if (wanted.test(samples[i])) {
          Example example = example(i, side);
          example.copyTo(batch, at);
          at += example.length();
        }
      }
    }
    Arrays.fill(batch.inputs(), at, end, 0);
    Arrays.fill(batch.targets(), at, end, Batch.Tokens.PADDING);
  }

  private Example example(int position, int side) {
    return examples.get(samples[position] * sides + side);
  }
}
