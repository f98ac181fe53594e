package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The examples in one pass of a decoder, one after another. Only rows that the loss depends on are
 * among them: no padding, and nothing after an example's last counted target.
 *
 * <p>Chats often begin alike, with a system prompt. A token's activations depend only on the tokens
 * up to it, so an example shares the rows of such a beginning with the example before.
 */
final class Pack {
  /** Fewer shared rows do not pay for the copies that attention then needs. */
  private static final int MIN_SHARED = 8;

  private final Device device;
  private final DecoderConfig config;
  private final int shortTexts;

  /** For each row its token, and its position in its example. */
  private final int[] inputs;

  private final int[] positions;

  /** For each counted target its row, and its token. */
  private final int[] countedRows;

  private final int[] targets;

  /** The shapes of one sequence by its length, kept so that steps allocate nothing. */
  private final @Nullable PassShape[] shapes;

  private final DeviceVector positionsOnDevice;
  private final PackAttention attention;

  private int rows;
  private int counted;

  Pack(
      Device device,
      DecoderConfig config,
      PassShape largest,
      boolean gradients,
      SliceAllocator allocator) {
    int capacity = largest.rows();
    this.device = device;
    this.config = config;
    this.shortTexts = config.shortTexts();
    this.inputs = new int[capacity];
    this.positions = new int[capacity];
    this.countedRows = new int[capacity];
    this.targets = new int[capacity];
    this.shapes = new PassShape[capacity + 1];
    this.positionsOnDevice = allocator.next(capacity);
    this.attention = new PackAttention(device, largest, this::shape, gradients, allocator);
  }

  /**
   * Takes as many examples of a batch as fit.
   *
   * @param from the index in the batch at which the first begins
   * @return the index at which the next pack begins
   */
  int read(Batch.Tokens batch, int from) {
    clear();
    int start = from;
    while (start < batch.tokens()) {
      int end = endOfExample(batch, start);
      int needed = end;
      while (needed > start && batch.targets()[needed - 1] < 0) {
        needed--;
      }
      int tokens = end - start - (batch.targets()[end - 1] == Batch.Tokens.PADDING ? 1 : 0);
      if (needed > start && !add(batch, start, needed, firstPosition(tokens))) {
        break;
      }
      start = end;
    }
    return start;
  }

  void clear() {
    rows = 0;
    counted = 0;
    attention.clear();
  }

  /**
   * Adds the rows that predict a text's tokens, unless they do not fit. However short its beginning
   * in common with the text before is, it shares it. No row is {@linkplain #count counted} yet.
   */
  boolean addText(int[] text) {
    int length = text.length - 1;
    int firstPosition = firstPosition(text.length);
    int shared = shared(text, 0, length, firstPosition);
    if (length - shared > room()) {
      return false;
    }
    if (shared < length) {
      append(text, 0, length, shared, firstPosition);
    }
    return true;
  }

  /** Asks for the logits of a row. */
  void count(int row, int target) {
    countedRows[counted] = row;
    targets[counted++] = target;
  }

  /** The rows that are still free. */
  int room() {
    return inputs.length - rows;
  }

  private int firstPosition(int tokens) {
    return tokens > shortTexts ? shortTexts : 0;
  }

  /** Puts on the device what a pass needs to know about the examples that were read. */
  void upload() {
    device.upload(positions, 0, rows, positionsOnDevice);
    attention.upload();
  }

  int rows() {
    return rows;
  }

  /** An example ends with a mark that says so, or else with its sequence. */
  private static int endOfExample(Batch.Tokens batch, int start) {
    int end = (start / batch.length() + 1) * batch.length();
    for (int i = start; i < end; i++) {
      int target = batch.targets()[i];
      if (target == Batch.Tokens.END || target == Batch.Tokens.PADDING) {
        return i + 1;
      }
      if (target < 0 && target != Batch.Tokens.IGNORED) {
        throw new IllegalArgumentException(
            Texts.format("target %d at position %d (expected a token or a mark)", target, i));
      }
    }
    return end;
  }

  /** Adds an example, unless it does not fit. */
  private boolean add(Batch.Tokens batch, int from, int to, int firstPosition) {
    int same = shared(batch.inputs(), from, to, firstPosition);
    int shared = same < MIN_SHARED ? 0 : same;
    int own = 0;
    for (int i = from; i < to; i++) {
      own += batch.targets()[i] >= 0 ? 1 : 0;
    }
    if (to - from > attention.room()
        || to - from - shared > room()
        || own > targets.length - counted) {
      return false;
    }
    append(batch.inputs(), from, to, shared, firstPosition);
    for (int i = from; i < to; i++) {
      if (batch.targets()[i] >= 0) {
        count(attention.lastRow(i - from), batch.targets()[i]);
      }
    }
    return true;
  }

  private void append(int[] tokens, int from, int to, int shared, int firstPosition) {
    attention.add(to - from, shared);
    for (int i = from + shared; i < to; i++, rows++) {
      inputs[rows] = tokens[i];
      positions[rows] = firstPosition + i - from;
    }
  }

  /** The number of an example's first tokens that can use the rows of the example before. */
  private int shared(int[] tokens, int from, int to, int firstPosition) {
    int most = Math.min(to - from, attention.lastLength());
    int same = 0;
    while (same < most
        && inputs[attention.lastRow(same)] == tokens[from + same]
        && positions[attention.lastRow(same)] == firstPosition + same) {
      same++;
    }
    return same;
  }

  /** The attention within each example. */
  PackAttention attention() {
    return attention;
  }

  /** All rows as one sequence, which is what they are to all but attention and positions. */
  PassShape shape() {
    return shape(rows);
  }

  /** The shape of one sequence of that many rows. */
  PassShape shape(int tokens) {
    PassShape shape = shapes[tokens];
    if (shape == null) {
      shape = new PassShape(config, 1, tokens, this);
      shapes[tokens] = shape;
    }
    return shape;
  }

  int[] inputs() {
    return inputs;
  }

  /** The position of each row in its example, as ints; see {@link DecoderConfig#shortTexts}. */
  DeviceVector positions() {
    return positionsOnDevice;
  }

  int counted() {
    return counted;
  }

  int[] targets() {
    return targets;
  }

  int[] countedRows() {
    return countedRows;
  }
}
