package org.estafette.algorithm.model;

import java.util.Locale;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * The examples in one pass of a decoder, one after another. Only rows that the loss depends on are
 * among them: no padding, and nothing after an example's last counted target.
 */
final class Pack {
  private final Device device;
  private final DecoderConfig config;
  private final int shortTexts;

  /** For each row its token, and its position in its example. */
  private final int[] inputs;

  private final int[] positions;

  /** The rows of each example. */
  private final int[] lengths;

  /** For each counted target its row, and its token. */
  private final int[] countedRows;

  private final int[] targets;

  /** The shapes of one sequence by its length, kept so that steps allocate nothing. */
  private final @Nullable PassShape[] shapes;

  private final DeviceVector positionsOnDevice;
  private final DeviceVector chunkOnDevice;

  private int rows;
  private int examples;
  private int counted;

  Pack(Device device, DecoderConfig config, PassShape largest, SliceAllocator allocator) {
    int capacity = largest.rows();
    this.device = device;
    this.config = config;
    this.shortTexts = config.shortTexts();
    this.inputs = new int[capacity];
    this.positions = new int[capacity];
    this.lengths = new int[capacity];
    this.countedRows = new int[capacity];
    this.targets = new int[capacity];
    this.shapes = new PassShape[capacity + 1];
    this.positionsOnDevice = allocator.next(capacity);
    this.chunkOnDevice = allocator.next(capacity);
  }

  /**
   * Takes as many examples of a batch as fit.
   *
   * @param from the index in the batch at which the first begins
   * @return the index at which the next pack begins
   */
  int read(Batch.Tokens batch, int from) {
    rows = 0;
    examples = 0;
    counted = 0;
    int start = from;
    while (start < batch.tokens()) {
      int end = endOfExample(batch, start);
      int needed = end;
      while (needed > start && batch.targets()[needed - 1] < 0) {
        needed--;
      }
      if (needed - start > inputs.length - rows) {
        break;
      }
      if (needed > start) {
        int tokens = end - start - (batch.targets()[end - 1] == Batch.Tokens.PADDING ? 1 : 0);
        add(batch, start, needed, tokens > shortTexts ? shortTexts : 0);
      }
      start = end;
    }
    device.upload(positions, 0, rows, positionsOnDevice);
    return start;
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
            String.format(
                Locale.ROOT, "target %d at position %d (expected a token or a mark)", target, i));
      }
    }
    return end;
  }

  private void add(Batch.Tokens batch, int from, int to, int firstPosition) {
    for (int i = from; i < to; i++, rows++) {
      inputs[rows] = batch.inputs()[i];
      positions[rows] = firstPosition + i - from;
      if (batch.targets()[i] >= 0) {
        countedRows[counted] = rows;
        targets[counted++] = batch.targets()[i];
      }
    }
    lengths[examples++] = to - from;
  }

  /** All rows as one sequence, which is what they are to all but attention and positions. */
  PassShape shape() {
    return shape(rows);
  }

  private PassShape shape(int tokens) {
    PassShape shape = shapes[tokens];
    if (shape == null) {
      shape = new PassShape(config, 1, tokens, this);
      shapes[tokens] = shape;
    }
    return shape;
  }

  /** The token of each row. */
  int[] inputs() {
    return inputs;
  }

  /** The position of each row in its example, as ints; see {@link DecoderConfig#shortTexts}. */
  DeviceVector positions() {
    return positionsOnDevice;
  }

  /** The number of counted targets. */
  int counted() {
    return counted;
  }

  /** The counted targets. */
  int[] targets() {
    return targets;
  }

  /** Copies the rows of {@code count} counted targets, from the {@code first} on, out of all. */
  void gather(DeviceVector chunk, DeviceVector all, int first, int count) {
    device.upload(countedRows, first, count, chunkOnDevice);
    device.decoder().lookup(chunk, chunkOnDevice, all, count, config.width());
  }

  /** Adds the rows of the chunk that was gathered last to their places among all. */
  void scatter(DeviceVector all, DeviceVector chunk, int count) {
    device.decoder().lookupBackward(all, chunkOnDevice, chunk, count, config.width());
  }

  /** {@link Device#attention} within each example. */
  void attention(int layer, DeviceVector out, DeviceVector kept, DeviceVector qkv) {
    int row = 0;
    long keptAt = 0;
    for (int e = 0; e < examples; e++) {
      AttentionShape shape = shape(lengths[e]).block(layer);
      device.attention(out, kept, qkv, shape, row, keptAt);
      row += lengths[e];
      keptAt += device.attentionKept(shape);
    }
  }

  /** {@link Device#attentionBackward} within each example. */
  void attentionBackward(
      int layer,
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch) {
    int row = 0;
    long keptAt = 0;
    for (int e = 0; e < examples; e++) {
      AttentionShape shape = shape(lengths[e]).block(layer);
      device.attentionBackward(dQkv, dOut, out, kept, qkv, scratch, shape, row, keptAt);
      row += lengths[e];
      keptAt += device.attentionKept(shape);
    }
  }
}
