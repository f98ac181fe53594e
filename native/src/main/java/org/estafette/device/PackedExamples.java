package org.estafette.device;

import java.util.Arrays;
import java.util.Objects;

/**
 * Sequences of different lengths that follow each other in the rows of an attention. They have the
 * same heads. An instance is filled again for each call, so that nothing is allocated.
 */
public final class PackedExamples {
  private AttentionShape[] shapes;
  private int[] firstRows;
  private int[] unused;
  private int count;
  private int rows;
  private int longest;

  /** Has room for that many examples, and grows beyond it. */
  public PackedExamples(int capacity) {
    this.shapes = new AttentionShape[capacity];
    this.firstRows = new int[capacity];
    this.unused = new int[capacity];
  }

  public void clear() {
    count = 0;
    rows = 0;
    longest = 0;
  }

  /**
   * Adds an example after the others.
   *
   * @param shape of one sequence
   * @param unusedTokens its first tokens, which only supply keys and values: their results are
   *     never read, and the gradients of these results are zero
   */
  public void add(AttentionShape shape, int unusedTokens) {
    if (shape.sequences() != 1 || unusedTokens < 0 || unusedTokens > shape.tokens()) {
      throw new IllegalArgumentException(
          shape + ", unused=" + unusedTokens + " (expected one sequence of at least that length)");
    }
    append(shape, unusedTokens);
  }

  /** Replaces the examples by the sequences of a shape, each of which then has that shape. */
  void set(AttentionShape shape) {
    clear();
    for (int i = 0; i < shape.sequences(); i++) {
      append(shape, 0);
    }
  }

  private void append(AttentionShape shape, int unusedTokens) {
    if (count == shapes.length) {
      shapes = Arrays.copyOf(shapes, 2 * count + 1);
      firstRows = Arrays.copyOf(firstRows, shapes.length);
      unused = Arrays.copyOf(unused, shapes.length);
    }
    shapes[count] = shape;
    firstRows[count] = rows;
    unused[count++] = unusedTokens;
    rows += shape.tokens();
    longest = Math.max(longest, shape.tokens());
  }

  int count() {
    return count;
  }

  int rows() {
    return rows;
  }

  int longest() {
    return longest;
  }

  AttentionShape shape(int example) {
    return shapes[Objects.checkIndex(example, count)];
  }

  int firstRow(int example) {
    return firstRows[example];
  }

  int unused(int example) {
    return unused[example];
  }
}
