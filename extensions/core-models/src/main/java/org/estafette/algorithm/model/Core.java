package org.estafette.algorithm.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.ParallelCopy;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** Where the parameters of a core lie among those of the full model, and copies between the two. */
public final class Core {
  private final Layout full;
  private final Layout layout;
  private final List<Block> blocks = new ArrayList<>();

  /**
   * Rows that follow each other in the core, and are {@code stride} elements apart in the model.
   *
   * @param inFull the offset of the first
   */
  private record Block(long inFull, int stride, long inCore, int rows, int columns) {
    DeviceVector ofFull(DeviceVector all) {
      return all.slice(inFull, (rows - 1L) * stride + columns);
    }

    DeviceVector ofCore(DeviceVector all) {
      return all.slice(inCore, (long) rows * columns);
    }
  }

  private Core(Layout full, Layout layout, ToIntFunction<String> stacked) {
    this.full = full;
    this.layout = layout;
    for (TensorSpec part : layout.tensors()) {
      add(full.get(part.name()), part, stacked.applyAsInt(part.name()));
    }
  }

  /**
   * Each tensor of the core is the first rows and columns of the one with its name.
   *
   * @throws IllegalArgumentException if one is not
   */
  public static Core of(Layout full, Layout core) {
    return new Core(full, core, _ -> 1);
  }

  /**
   * The same where tensors may consist of several matrices.
   *
   * @param stacked how many lie one below the other in a tensor; the core has a slice of each
   */
  public static Core of(Layout full, Layout core, ToIntFunction<String> stacked) {
    return new Core(full, core, stacked);
  }

  private void add(TensorSpec whole, TensorSpec part, int stacked) {
    int stride = columns(whole);
    int columns = columns(part);
    int all = (int) (whole.size() / stride) / stacked;
    int rows = (int) (part.size() / columns) / stacked;
    if (whole.shape().size() != part.shape().size() || columns > stride || rows > all) {
      throw new IllegalArgumentException(
          part.name() + " is " + part.shape() + " (expected a slice of " + whole.shape() + ")");
    }
    for (long i = 0; i < stacked; i++) {
      long inFull = whole.offset() + i * all * stride;
      blocks.add(new Block(inFull, stride, part.offset() + i * rows * columns, rows, columns));
    }
  }

  private static int columns(TensorSpec tensor) {
    return tensor.shape().isEmpty() ? 1 : (int) (tensor.size() / tensor.shape().getFirst());
  }

  /** The tensors of the full model. */
  public Layout full() {
    return full;
  }

  /** The tensors of the core. */
  public Layout layout() {
    return layout;
  }

  /** The core's elements in a vector of the full model. */
  public Coverage coverage() {
    Coverage.Builder all = Coverage.builder();
    for (Block b : blocks) {
      if (b.columns == b.stride) {
        all.range(b.inFull, b.inFull + (long) b.rows * b.columns);
      } else {
        all.block(b.inFull, b.rows, b.columns, b.stride);
      }
    }
    return all.build();
  }

  /** A new vector with the core's parameters. */
  public Float32Vector cutFrom(FlatVector ofFull) {
    Float32Vector part = Float32Vector.allocate(layout.length());
    gather(ofFull, part);
    return part;
  }

  public void gather(FlatVector ofFull, FlatVector ofCore) {
    checkLengths(ofFull, ofCore);
    for (Block b : blocks) {
      copy(b, ofFull, b.inFull, b.stride, ofCore, b.inCore, b.columns);
    }
  }

  /** Copies them back, and leaves all other elements alone. */
  public void scatter(FlatVector ofCore, FlatVector ofFull) {
    checkLengths(ofFull, ofCore);
    for (Block b : blocks) {
      copy(b, ofCore, b.inCore, b.columns, ofFull, b.inFull, b.stride);
    }
  }

  private void checkLengths(FlatVector ofFull, FlatVector ofCore) {
    if (ofFull.length() != full.length() || ofCore.length() != layout.length()) {
      throw new IllegalArgumentException(
          "lengths="
              + List.of(ofFull.length(), ofCore.length())
              + " (expected "
              + List.of(full.length(), layout.length())
              + ")");
    }
  }

  private static void copy(
      Block b, FlatVector from, long first, int fromWidth, FlatVector to, long at, int toWidth) {
    if (from instanceof Float32Vector source && to instanceof Float32Vector target) {
      int rows = fromWidth == toWidth && toWidth == b.columns ? 1 : b.rows;
      long bytes = (long) Float.BYTES * (b.rows / rows) * b.columns;
      for (long r = 0; r < rows; r++) {
        ParallelCopy.bytes(
            source.segment(),
            Float.BYTES * (first + r * fromWidth),
            target.segment(),
            Float.BYTES * (at + r * toWidth),
            bytes);
      }
      return;
    }
    for (long r = 0; r < b.rows; r++) {
      for (int c = 0; c < b.columns; c++) {
        to.set(at + r * toWidth + c, from.get(first + r * fromWidth + c));
      }
    }
  }

  /** Prepares copies between two vectors of a device, which then allocate nothing. */
  public OnDevice on(Device device, DeviceVector ofFull, DeviceVector ofCore) {
    return new OnDevice(device, ofFull, ofCore);
  }

  public final class OnDevice {
    private final Device device;
    private final DeviceVector[] ofFull;
    private final DeviceVector[] ofCore;

    private OnDevice(Device device, DeviceVector whole, DeviceVector part) {
      this.device = device;
      this.ofFull = blocks.stream().map(b -> b.ofFull(whole)).toArray(DeviceVector[]::new);
      this.ofCore = blocks.stream().map(b -> b.ofCore(part)).toArray(DeviceVector[]::new);
    }

    public void gather() {
      for (int i = 0; i < ofFull.length; i++) {
        copy(blocks.get(i), ofFull[i], blocks.get(i).stride, ofCore[i], blocks.get(i).columns);
      }
    }

    public void scatter() {
      for (int i = 0; i < ofFull.length; i++) {
        copy(blocks.get(i), ofCore[i], blocks.get(i).columns, ofFull[i], blocks.get(i).stride);
      }
    }

    private void copy(Block b, DeviceVector from, int fromWidth, DeviceVector to, int toWidth) {
      if (fromWidth == toWidth) {
        device.copy(from, to);
      } else {
        device.copyBlock(from, fromWidth, to, toWidth, b.rows, b.columns);
      }
    }
  }
}
