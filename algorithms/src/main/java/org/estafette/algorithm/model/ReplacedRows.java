package org.estafette.algorithm.model;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.FrozenMatrix;
import org.jspecify.annotations.Nullable;

/**
 * A frozen matrix with a row for each token, some of which are replaced by trained ones. The matrix
 * may be shared and quantized, so it stays as it is, and the differences D = trained − frozen are
 * added to what it gives. It is the output layer, and has a view as the token {@link #table}.
 */
final class ReplacedRows extends Linear {
  private final Device device;
  private final Supplier<FrozenMatrix> matrix;
  private final Weight trained;
  private final int vocabulary;
  private final int width;
  private final int[] tokens;
  private final Row[] replaced;

  /** For each token of the vocabulary, its row in {@link #padded}, as an int. */
  private final DeviceVector places;

  /** The rows in {@link #padded} of the tokens of a pass. */
  private final DeviceVector ownPlaces;

  private final DeviceVector frozen;

  /** D, and a row of zeros for all other tokens; in the table's backward pass their gradient. */
  private final DeviceVector padded;

  private final DeviceVector differences;

  /** Rows × width: what is added to the embeddings of a pass. */
  private final DeviceVector added;

  /** The ints 0, 1, 2 …, with which the rows of a pass of any length are added to others. */
  private final DeviceVector everyRow;

  /** A token's row of D, its column of the logits, and its row of the gradient. */
  private record Row(DeviceVector difference, Columns logits, Columns gradient) {}

  /**
   * @param trained tokens × width
   * @param rows of the largest pass
   */
  ReplacedRows(
      Device device,
      Supplier<FrozenMatrix> matrix,
      Weight trained,
      List<Integer> tokens,
      int vocabulary,
      int width,
      int rows,
      SliceAllocator allocator) {
    this.device = device;
    this.matrix = matrix;
    this.trained = trained;
    this.vocabulary = vocabulary;
    this.width = width;
    this.tokens = tokens.stream().mapToInt(Integer::intValue).toArray();
    long size = (long) tokens.size() * width;
    this.places = allocator.next(vocabulary);
    this.ownPlaces = allocator.next(rows);
    this.frozen = allocator.next(size);
    this.padded = allocator.next(size + width);
    this.differences = padded.slice(0, size);
    this.added = allocator.shared("replaced rows", (long) rows * width);
    this.everyRow = allocator.next(rows);
    this.replaced = new Row[tokens.size()];
    for (int i = 0; i < replaced.length; i++) {
      replaced[i] =
          new Row(
              padded.slice((long) i * width, width),
              new Columns(tokens.get(i), 1),
              new Columns(i * width, width));
    }
  }

  /** Uploads what is constant, once. */
  void prepare() {
    device.upload(tokens, 0, tokens.length, places);
    matrix.get().lookup(frozen, places, tokens.length);
    int[] all = new int[vocabulary];
    Arrays.fill(all, tokens.length);
    for (int i = 0; i < tokens.length; i++) {
      all[tokens[i]] = i;
    }
    device.upload(all, 0, vocabulary, places);
    int rows = (int) everyRow.length();
    device.upload(IntStream.range(0, rows).toArray(), 0, rows, everyRow);
  }

  /** Called for each use, since the parameters may change between the halves of a pass. */
  private void subtract() {
    device.fill(padded, 0);
    device.subtract(differences, trained.values(), frozen);
  }

  /** As the token table. */
  Embedding table() {
    return new Embedding() {
      @Override
      public void forward(DeviceVector indices, DeviceVector out, int rows) {
        matrix.get().lookup(out, indices, rows);
        subtract();
        device.decoder().lookup(ownPlaces, indices, places, rows, 1);
        device.decoder().lookup(added, ownPlaces, padded, rows, width);
        device.decoder().lookupBackward(out, everyRow, added, rows, width);
      }

      @Override
      public void backward(DeviceVector indices, DeviceVector dOut, int rows) {
        device.fill(padded, 0);
        device.decoder().lookup(ownPlaces, indices, places, rows, 1);
        device.decoder().lookupBackward(padded, ownPlaces, dOut, rows, width);
        device.axpy(1, differences, trained.gradient());
      }
    };
  }

  @Override
  public void forward(DeviceVector in, DeviceVector out, int rows) {
    matrix.get().multiply(true, rows, in, false, out);
    subtract();
    for (Row row : replaced) {
      DeviceVector logits = row.logits.of(out);
      device.multiplyBlocks(
          false, true, rows, 1, width, in, width, row.difference, width, true, logits, vocabulary);
    }
  }

  @Override
  void backward(
      DeviceVector in,
      DeviceVector dOut,
      @Nullable DeviceVector dIn,
      boolean accumulate,
      int rows) {
    for (Row row : replaced) {
      DeviceVector d = row.logits.of(dOut);
      DeviceVector gradient = row.gradient.of(trained.gradient());
      device.multiplyBlocks(
          true, false, 1, width, rows, d, vocabulary, in, width, true, gradient, width);
    }
    if (dIn == null) {
      return;
    }
    matrix.get().multiply(false, rows, dOut, accumulate, dIn);
    subtract();
    for (Row row : replaced) {
      DeviceVector d = row.logits.of(dOut);
      device.multiplyBlocks(
          false, false, rows, width, 1, d, vocabulary, row.difference, width, true, dIn, width);
    }
  }
}
