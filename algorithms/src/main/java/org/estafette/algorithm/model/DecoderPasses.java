package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.Cancellation;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A decoder's forward and backward passes over a few sequences, using preallocated activations. R
 * is the number of rows (tokens of all sequences in the pass), C the width.
 *
 * <p>Often only some rows need logits: the counted ones of a pack, or the last of a prompt. After
 * the last block's attention no other row has any effect, so only these are <em>selected</em> for
 * the rest of the pass.
 *
 * <p>The passes may cover only a {@link #range} of the blocks, and several of them may be between
 * their two halves at once. So whatever a backward pass does not read from its forward pass must be
 * {@linkplain SliceAllocator#shared shared}.
 */
public abstract class DecoderPasses {
  /** Logits are computed in chunks of 64 MiB, or of the size of 16 R×C matrices if that is more. */
  private static final long LOGITS = 1 << 24;

  protected final Device device;

  /** The blocks that are computed. */
  protected final LayerRange range;

  /** R ints. */
  protected final DeviceVector inputs;

  /** R×C: the output of a norm; after the forward pass, the input of the output layer. */
  protected final DeviceVector norm;

  /**
   * R×C: a branch before it joins the residual stream; in the backward pass the gradient of one,
   * and at its start that of {@link #norm}.
   */
  protected final DeviceVector branch;

  final DecoderWeights weights;

  private final int vocabulary;
  private final int width;
  private final int layers;
  private final int shortTexts;
  final Pack pack;

  /** R ints each. */
  private final DeviceVector targets;

  private final DeviceVector selection;

  /** The number of selected rows; 0 if all are used. */
  private int selected;

  private boolean training;
  private final int[] lastRow = new int[1];

  /** Rows whose logits are computed at once. */
  private final int chunkRows;

  private final Chunk[] chunks;
  private final DeviceVector logits;

  /** A loss that takes the place of the cross-entropy. */
  @FunctionalInterface
  interface RowLoss {
    /**
     * Reads the logits of a counted row. If the pass has a backward half, it replaces them by their
     * gradient.
     *
     * @param index among the counted rows
     * @param scratch one element
     */
    void apply(int index, DeviceVector logits, DeviceVector scratch);
  }

  private record Chunk(DeviceVector norm, DeviceVector targets, DeviceVector dNorm) {}

  /**
   * Where a range of blocks joins its neighbours. Both are R×C.
   *
   * @param in the input of the range's first block
   * @param gradient of the residual stream: after the range when the backward pass begins, before
   *     the range when it ends
   */
  public record Ends(DeviceVector in, DeviceVector gradient) {}

  protected DecoderPasses(
      Device device,
      DecoderConfig config,
      DecoderWeights weights,
      PassShape largest,
      SliceAllocator allocator) {
    int rows = largest.rows();
    this.device = device;
    this.weights = weights;
    this.vocabulary = config.vocabulary();
    this.width = config.width();
    this.layers = config.layers();
    this.shortTexts = config.shortTexts();
    this.range = weights.range();
    this.pack = new Pack(device, config, largest, weights.hasGradients(), allocator);
    this.inputs = allocator.next(rows);
    this.targets = allocator.next(rows);
    this.selection = allocator.next(rows);
    this.norm = allocator.shared("norm", (long) rows * width);
    this.branch = allocator.shared("branch", (long) rows * width);
    int most = Math.clamp(Math.max(LOGITS, 16 * norm.length()) / vocabulary, 1, rows);
    this.chunkRows = Math.ceilDiv(rows, Math.ceilDiv(rows, most));
    this.logits = allocator.next(range.end() == layers ? (long) chunkRows * vocabulary : 0);
    this.chunks = new Chunk[Math.ceilDiv(rows, chunkRows)];
    for (int i = 0; i < chunks.length; i++) {
      long from = (long) i * chunkRows;
      long count = Math.min(chunkRows, rows - from);
      chunks[i] =
          new Chunk(
              norm.slice(from * width, count * width),
              targets.slice(from, count),
              branch.slice(from * width, count * width));
    }
  }

  /** Uploads constant data; called once, before any pass. */
  protected void prepare() {}

  /**
   * From {@link #inputs}, or else {@link Ends#in}, to {@link #norm}. Without an output layer, that
   * gets the residual stream after the range.
   *
   * @param cache of the tokens before
   */
  protected abstract void forward(PassShape shape, @Nullable KeyValueCache cache);

  /** The output layer. */
  protected abstract Linear output();

  /**
   * From {@link #branch}, or else {@link Ends#gradient}, down to the lowest layer that is trained.
   */
  protected abstract void backward(PassShape shape);

  /** Null if these passes ignore the {@link #range}, so that the model cannot be divided. */
  protected @Nullable Ends ends() {
    return null;
  }

  /** Whether the current pass has a backward half. */
  protected final boolean isTraining() {
    return training;
  }

  /** Whether a block goes on with the selected rows after its attention. */
  protected final boolean selects(int layer) {
    return selected > 0 && layer == layers - 1;
  }

  /** The rows that a block has after its attention. */
  protected final int rowsAfterAttention(int layer, PassShape shape) {
    return selects(layer) ? selected : shape.rows();
  }

  /** Copies the selected rows of {@code all} to {@code out}, and returns that. */
  protected final DeviceVector select(DeviceVector out, DeviceVector all, int columns) {
    device.decoder().lookup(out, selection, all, selected, columns);
    return out;
  }

  /** Gradient of {@link #select}; {@code dAll} is overwritten. */
  protected final void selectBackward(DeviceVector dAll, DeviceVector dOut, int columns) {
    device.fill(dAll, 0);
    device.decoder().lookupBackward(dAll, selection, dOut, selected, columns);
  }

  /** Adds to the gradient of a bias, if there is one and anybody reads that. */
  protected final void biasGradient(@Nullable Weight bias, DeviceVector d, int rows, int columns) {
    if (bias != null && bias.wantsGradient()) {
      device.biasGradient(bias.gradient(), d, rows, columns);
    }
  }

  /** {@link Device#attention} of a block, within each sequence or example. */
  protected final void attention(
      DeviceVector out, DeviceVector kept, DeviceVector qkv, PassShape shape, int layer) {
    if (shape.pack == null) {
      device.attention(out, kept, qkv, shape.block(layer));
    } else {
      shape.pack.attention().forward(layer, out, kept, qkv);
    }
  }

  /** Gradient of {@link #attention}; see {@link Device#attentionBackward}. */
  protected final void attentionBackward(
      DeviceVector dQkv,
      DeviceVector dOut,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      DeviceVector scratch,
      PassShape shape,
      int layer) {
    if (shape.pack == null) {
      device.attentionBackward(dQkv, dOut, out, kept, qkv, scratch, shape.block(layer));
    } else {
      shape.pack.attention().backward(layer, dQkv, dOut, out, kept, qkv, scratch);
    }
  }

  /**
   * A table with a row for each position, arranged so that row r of the pass finds its own at r mod
   * {@link PassShape#tokens}.
   *
   * @param room rows × width elements, used if positions restart with each example
   */
  protected final DeviceVector byPosition(
      DeviceVector table, int width, DeviceVector room, PassShape shape) {
    if (shape.pack == null) {
      return shape.tokens() > shortTexts
          ? table.slice((long) shortTexts * width, (long) shape.tokens() * width)
          : table;
    }
    device.decoder().lookup(room, shape.pack.positions(), table, shape.rows(), width);
    return room;
  }

  /**
   * Sum of the losses of the counted targets in a batch with marks.
   *
   * @param scale factor applied to every token's gradient; 0 for no backward pass
   */
  final double lossOfExamples(Batch.Tokens tokens, float scale) {
    double loss = 0;
    for (int at = pack.read(tokens, 0); pack.counted() > 0; at = pack.read(tokens, at)) {
      loss += pass(loadPack(), scale);
    }
    return loss;
  }

  /** A pass over what the {@link #pack} holds. */
  final void passOverPack(RowLoss loss, boolean withGradient) {
    PassShape shape = loadPack();
    DeviceVector scratch = targets.slice(0, 1);
    training = withGradient;
    forward(shape, null);
    for (int first = 0; first < selected; first += chunkRows) {
      Cancellation.check();
      Chunk chunk = chunks[first / chunkRows];
      int rows = Math.min(chunkRows, selected - first);
      output().forward(chunk.norm, logits, rows);
      for (int r = 0; r < rows; r++) {
        loss.apply(first + r, logits.slice((long) r * vocabulary, vocabulary), scratch);
      }
      if (training) {
        output().backward(chunk.norm, logits, chunk.dNorm, rows);
      }
    }
    if (training) {
      backward(shape);
    }
  }

  /** Makes all examples of a batch with marks the next pass, and returns its shape. */
  final PassShape loadExamples(Batch.Tokens tokens) {
    pack.read(tokens, 0);
    return loadPack();
  }

  private PassShape loadPack() {
    pack.upload();
    selected = pack.counted();
    upload(pack.inputs(), 0, pack.rows(), inputs);
    upload(pack.targets(), 0, selected, targets);
    device.upload(pack.countedRows(), 0, selected, selection);
    return pack.shape();
  }

  /**
   * Sum of the losses of sequences {@code first} …, as many as the shape has.
   *
   * @param scale factor applied to every token's gradient; 0 for no backward pass
   */
  final double loss(Batch.Tokens tokens, int first, PassShape shape, float scale) {
    load(tokens, first, shape);
    return pass(shape, scale);
  }

  /** Makes sequences {@code first} … the next pass. */
  final void load(Batch.Tokens tokens, int first, PassShape shape) {
    int from = first * tokens.length();
    selected = 0;
    upload(tokens.inputs(), from, shape.rows(), inputs);
    upload(tokens.targets(), from, shape.rows(), targets);
  }

  /** The forward half of a pass that was loaded, if the backward half comes later. */
  final void forwardAndKeep(PassShape shape) {
    training = true;
    forward(shape, null);
  }

  /** Sum of the losses of a pass that was loaded. */
  final double pass(PassShape shape, float scale) {
    training = scale != 0;
    forward(shape, null);
    int all = rowsAfterAttention(layers - 1, shape);
    double loss = 0;
    for (int i = 0; i * chunkRows < all; i++) {
      Cancellation.check();
      Chunk chunk = chunks[i];
      int rows = Math.min(chunkRows, all - i * chunkRows);
      output().forward(chunk.norm, logits, rows);
      if (!training) {
        loss += device.crossEntropy(logits, chunk.targets, rows, vocabulary);
      } else {
        loss += device.crossEntropyBackward(logits, chunk.targets, rows, vocabulary, scale);
        output().backward(chunk.norm, logits, chunk.dNorm, rows);
      }
    }
    if (training) {
      backward(shape);
    }
    return loss;
  }

  /**
   * The logits after the last token of one sequence of the shape's tokens.
   *
   * @param cache of the tokens before
   */
  final void logits(int[] tokens, int from, PassShape shape, KeyValueCache cache, float[] into) {
    int count = shape.tokens();
    upload(tokens, from, count, inputs);
    selected = count > 1 ? 1 : 0;
    if (count > 1) {
      lastRow[0] = count - 1;
      device.upload(lastRow, 0, 1, selection);
    }
    training = false;
    forward(shape, cache);
    output().forward(norm, logits, 1);
    device.download(logits, into, vocabulary);
  }

  /** The most rows whose logits {@link #forwardTexts} can compute. */
  final int logitRows() {
    return chunkRows;
  }

  /**
   * Reads the next tokens of several texts, as the cache {@linkplain KeyValueCache#expect expects}
   * them, and computes the logits after the last row of each.
   */
  final void forwardTexts(
      int[] tokens, int[] positions, int rows, int[] lastRows, int texts, KeyValueCache cache) {
    upload(tokens, 0, rows, inputs);
    device.upload(positions, 0, rows, pack.positions());
    device.upload(lastRows, 0, texts, selection);
    selected = texts < rows ? texts : 0;
    training = false;
    forward(pack.shape(rows), cache);
    output().forward(norm, logits, texts);
  }

  /** The logits of one of those texts. */
  final void downloadLogits(int text, float[] into) {
    device.download(logits.slice((long) text * vocabulary, vocabulary), into, vocabulary);
  }

  /** Validates tokens and copies them to the device, which uses them as unchecked indices. */
  final void upload(int[] tokens, int from, int count, DeviceVector to) {
    for (int i = from; i < from + count; i++) {
      if (tokens[i] < 0 || tokens[i] >= vocabulary) {
        throw new IllegalArgumentException(
            Texts.format(
                "token %d at position %d (expected 0 … %d)", tokens[i], i, vocabulary - 1));
      }
    }
    device.upload(tokens, from, count, to);
  }
}
