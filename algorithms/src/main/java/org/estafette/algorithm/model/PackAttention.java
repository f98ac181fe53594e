package org.estafette.algorithm.model;

import java.util.function.IntFunction;
import org.estafette.device.DecoderOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.PackedExamples;

/**
 * Attention within each example of a {@link Pack}. It needs an example's tokens side by side, so if
 * examples share rows, it works on copies with a row for each token.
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

  /** The row of each token, and the first token of each row. */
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

  /** The tokens that still fit. */
  int room() {
    return rowOfToken.length - tokens;
  }

  /** The tokens of the example that was added last; 0 if there is none. */
  int lastLength() {
    return examples == 0 ? 0 : lengths[examples - 1];
  }

  /** The row of a position in the example that was added last. */
  int lastRow(int position) {
    return rowOfToken[tokens - lastLength() + position];
  }

  /**
   * Adds an example.
   *
   * @param shared its first tokens, which use the rows of the example before; the others get the
   *     next rows
   */
  void add(int length, int shared) {
    System.arraycopy(rowOfToken, tokens - lastLength(), rowOfToken, tokens, shared);
    for (int token = tokens + shared; token < tokens + length; token++) {
      rowOfToken[token] = rows;
      tokenOfRow[rows++] = token;
    }
    tokens += length;
    sharedTokens[examples] = shared;
    lengths[examples++] = length;
  }

  /** Called after the last example. */
  void upload() {
    if (rows < tokens) {
      device.upload(rowOfToken, 0, tokens, rowOfTokenOnDevice);
      device.upload(tokenOfRow, 0, rows, tokenOfRowOnDevice);
    }
  }

  /** See {@link Device#attention}. */
  void forward(int layer, DeviceVector out, DeviceVector kept, DeviceVector qkv) {
    if (rows == tokens) {
      device.attention(out, kept, qkv, examples(layer));
      return;
    }
    ops.lookup(qkvCopy, rowOfTokenOnDevice, qkv, tokens, inputWidth);
    device.attention(outCopy, kept, qkvCopy, examples(layer));
    ops.lookup(out, tokenOfRowOnDevice, outCopy, rows, width);
  }

  private PackedExamples examples(int layer) {
    packed.clear();
    for (int e = 0; e < examples; e++) {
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
    ops.lookup(qkvCopy, rowOfTokenOnDevice, qkv, tokens, inputWidth);
    ops.lookup(outCopy, rowOfTokenOnDevice, out, tokens, width);
    // Only the result of a row's first token was used, but the keys and values of all were.
    device.fill(dOutCopy, 0);
    ops.lookupBackward(dOutCopy, tokenOfRowOnDevice, dOut, rows, width);
    device.attentionBackward(dQkvCopy, dOutCopy, outCopy, kept, qkvCopy, scratch, examples(layer));
    device.fill(dQkv, 0);
    ops.lookupBackward(dQkv, rowOfTokenOnDevice, dQkvCopy, tokens, inputWidth);
  }
}
