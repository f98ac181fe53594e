package org.estafette.algorithm.model;

import java.util.function.IntFunction;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.PackedExamples;

/**
 * Attention within each example of a {@link Pack}. It needs an example's tokens side by side, so if
 * examples share rows, it works on copies with a row for each token. Examples whose copies do not
 * fit together take turns.
 */
final class PackAttention {
  private final Device device;
  private final DecoderOps ops;
  private final IntFunction<PassShape> shapes;
  private final int width;
  private final int inputWidth;

  /** The tokens of each example. */
  private final int[] lengths;

  /** How many of them use the rows of the example before. */
  private final int[] sharedTokens;

  private final PackedExamples packed;

  /** The row of each example's last token, and for each row that of the token before. */
  private final int[] endRows;

  private final int[] rowsBefore;

  /** The rows of the example that was added last. */
  private final int[] lastRows;

  /** In the current turn: the row of each token, and the first token of each new row. */
  private final int[] rowOfToken;

  private final int[] tokenOfRow;
  private final DeviceVector rowOfTokenOnDevice;
  private final DeviceVector tokenOfRowOnDevice;

  private final DeviceVector qkvCopy;
  private final DeviceVector outCopy;
  private final DeviceVector dQkvCopy;
  private final DeviceVector dOutCopy;

  private int examples;
  private int tokens;
  private int rows;

  /** The current turn: its examples, their tokens, and the rows that they are the first to use. */
  private int turnStart;

  private int turnEnd;
  private int turnTokens;
  private int turnFirstRow;
  private int turnRows;

  /**
   * @param shapes of one sequence, by its length
   */
  PackAttention(
      Device device,
      PassShape largest,
      IntFunction<PassShape> shapes,
      boolean gradients,
      SliceAllocator allocator) {
    int capacity = largest.attention(0).rows();
    this.device = device;
    this.ops = device.decoder();
    this.shapes = shapes;
    this.width = largest.block(0).width();
    this.inputWidth = largest.block(0).inputWidth();
    this.lengths = new int[capacity];
    this.sharedTokens = new int[capacity];
    this.packed = new PackedExamples(capacity);
    this.endRows = new int[capacity];
    this.rowsBefore = new int[capacity];
    this.lastRows = new int[capacity];
    this.rowOfToken = new int[capacity];
    this.tokenOfRow = new int[capacity];
    this.rowOfTokenOnDevice = allocator.next(capacity);
    this.tokenOfRowOnDevice = allocator.next(capacity);
    this.qkvCopy = allocator.shared("qkvCopy", (long) capacity * inputWidth);
    this.outCopy = allocator.shared("outCopy", (long) capacity * width);
    this.dQkvCopy = allocator.shared("dQkvCopy", gradients ? qkvCopy.length() : 0);
    this.dOutCopy = allocator.shared("dOutCopy", gradients ? outCopy.length() : 0);
  }

  void clear() {
    examples = 0;
    tokens = 0;
    rows = 0;
  }

  /** The tokens that still fit into a single turn. */
  int room() {
    return rowOfToken.length - tokens;
  }

  /** The tokens of the example that was added last; 0 if there is none. */
  int lastLength() {
    return examples == 0 ? 0 : lengths[examples - 1];
  }

  /** The row of a position in the example that was added last. */
  int lastRow(int position) {
    return lastRows[position];
  }

  /**
   * Adds an example.
   *
   * @param shared its first tokens, which use the rows of the example before; the others get the
   *     next rows
   */
  void add(int length, int shared) {
    for (int position = shared; position < length; position++) {
      rowsBefore[rows] = position == 0 ? -1 : lastRows[position - 1];
      lastRows[position] = rows++;
    }
    endRows[examples] = lastRows[length - 1];
    tokens += length;
    sharedTokens[examples] = shared;
    lengths[examples++] = length;
  }

  /** Called after the last example. */
  void upload() {
    turnStart = -1;
    beginTurn(0);
  }

  /** Takes as many examples as fit: from the first on, or after those of the current turn. */
  private void beginTurn(int start) {
    if (start == turnStart) {
      return;
    }
    turnFirstRow = start == 0 ? 0 : turnFirstRow + turnRows;
    turnTokens = 0;
    turnRows = 0;
    int e = start;
    for (; e < examples && turnTokens + lengths[e] <= rowOfToken.length; e++) {
      for (int i = lengths[e] - 1, row = endRows[e]; i >= 0; i--, row = rowsBefore[row]) {
        rowOfToken[turnTokens + i] = row;
      }
      for (int i = sharedTokens[e]; i < lengths[e]; i++) {
        tokenOfRow[turnRows++] = turnTokens + i;
      }
      turnTokens += lengths[e];
    }
    turnStart = start;
    turnEnd = e;
    if (rows < tokens) {
      device.upload(rowOfToken, 0, turnTokens, rowOfTokenOnDevice);
      device.upload(tokenOfRow, 0, turnRows, tokenOfRowOnDevice);
    }
  }

  /** The results, or their gradients, from the turn's first new row on. */
  private DeviceVector ofTurn(DeviceVector all) {
    return turnFirstRow == 0
        ? all
        : all.slice((long) turnFirstRow * width, (long) turnRows * width);
  }

  /** See {@link Device#attention}. */
  void forward(int layer, DeviceVector out, DeviceVector kept, DeviceVector qkv) {
    if (rows == tokens) {
      device.attention(out, kept, qkv, examples(layer));
      return;
    }
    for (int start = 0; start < examples; start = turnEnd) {
      beginTurn(start);
      ops.lookup(qkvCopy, rowOfTokenOnDevice, qkv, turnTokens, inputWidth);
      device.attention(outCopy, kept, qkvCopy, examples(layer));
      ops.lookup(ofTurn(out), tokenOfRowOnDevice, outCopy, turnRows, width);
    }
  }

  private PackedExamples examples(int layer) {
    packed.clear();
    for (int e = turnStart; e < turnEnd; e++) {
      packed.add(shapes.apply(lengths[e]).block(layer), sharedTokens[e]);
    }
    return packed;
  }

  /** See {@link Device#attentionBackward}. */
  void backward(
      int layer,
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch) {
    if (rows == tokens) {
      device.attentionBackward(dQkv, dOut, out, kept, qkv, scratch, examples(layer));
      return;
    }
    device.fill(dQkv, 0);
    for (int start = 0; start < examples; start = turnEnd) {
      beginTurn(start);
      ops.lookup(qkvCopy, rowOfTokenOnDevice, qkv, turnTokens, inputWidth);
      if (turnTokens < tokens && kept.length() > 0) {
        // Other turns have overwritten what was kept.
        device.attention(outCopy, kept, qkvCopy, examples(layer));
      }
      ops.lookup(outCopy, rowOfTokenOnDevice, out, turnTokens, width);
      // Only the result of a row's first token was used, but the keys and values of all were.
      device.fill(dOutCopy, 0);
      ops.lookupBackward(dOutCopy, tokenOfRowOnDevice, ofTurn(dOut), turnRows, width);
      device.attentionBackward(
          dQkvCopy, dOutCopy, outCopy, kept, qkvCopy, scratch, examples(layer));
      ops.lookupBackward(dQkv, rowOfTokenOnDevice, dQkvCopy, turnTokens, inputWidth);
    }
  }
}
