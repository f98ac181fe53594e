package org.estafette.format.safetensors;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.estafette.format.GitLfs;
import org.estafette.format.ModelFileException;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A memory-mapped safetensors file. Opening it validates the whole header: types, shapes and
 * offsets, and that the tensors cover the data without gaps or overlaps.
 */
public final class SafetensorsFile implements AutoCloseable {
  private static final ValueLayout.OfFloat FLOAT =
      ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfDouble DOUBLE =
      ValueLayout.JAVA_DOUBLE_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Bytes that are read before their pages are given back: no memory plan counts the file. */
  private static final int PIECE = 1 << 23;

  private final Path path;
  private final Arena arena;
  private final MemorySegment bytes;
  private final Map<String, StoredTensor> tensors;

  /** A second mapping, which ends when nothing refers to it. */
  private @Nullable MemorySegment lasting;

  private SafetensorsFile(
      Path path, Arena arena, MemorySegment bytes, Map<String, StoredTensor> tensors) {
    this.path = path;
    this.arena = arena;
    this.bytes = bytes;
    this.tensors = tensors;
  }

  /**
   * Maps a file and validates its header.
   *
   * @throws ModelFileException if the file violates the format; the message names the file, the
   *     tensor and the offset
   */
  public static SafetensorsFile open(Path path) throws IOException {
    GitLfs.refusePointer(path);
    Arena arena = Arena.ofShared();
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      long size = channel.size();
      if (size < SafetensorsHeader.LENGTH_BYTES + 2) {
        throw ModelFileException.formatted(
            "%s, offset %s: unexpected end of file (expected a header of at least 10 bytes)",
            path, size);
      }
      MemorySegment bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, size, arena);
      int length = SafetensorsHeader.checkLength(path.toString(), bytes.get(LONG, 0), size);
      byte[] json =
          bytes.asSlice(SafetensorsHeader.LENGTH_BYTES, length).toArray(ValueLayout.JAVA_BYTE);
      return new SafetensorsFile(
          path, arena, bytes, SafetensorsHeader.parse(path.toString(), json, size));
    } catch (IOException | RuntimeException e) {
      arena.close();
      throw e;
    }
  }

  /** The tensors, ordered by offset. */
  public List<StoredTensor> tensors() {
    return List.copyOf(tensors.values());
  }

  /** The tensor with that name; null if there is none. */
  public @Nullable StoredTensor find(String name) {
    return tensors.get(name);
  }

  /**
   * The tensor with that name.
   *
   * @throws ModelFileException if there is none
   */
  public StoredTensor get(String name) throws ModelFileException {
    StoredTensor tensor = find(name);
    if (tensor == null) {
      throw new ModelFileException(
          path + ": no tensor " + name + " (expected one of " + tensors.keySet() + ")");
    }
    return tensor;
  }

  static void checkLength(Layout layout, FlatVector vector) {
    Require.argument(
        vector.length() == layout.length(),
        "vector: length=%s (expected %s, %s)",
        vector.length(),
        layout.length(),
        layout);
  }

  /**
   * Fills a vector with the tensors of its layout, converting floating-point numbers to the
   * vector's precision. Padding is not changed. All tensors are checked before the first one is
   * read.
   *
   * @param names maps tensor names of the layout to those in the file
   * @throws ModelFileException if a tensor is missing, or is not a float tensor of the expected
   *     shape
   */
  public void readInto(Layout layout, FlatVector vector, UnaryOperator<String> names)
      throws ModelFileException {
    checkLength(layout, vector);
    for (TensorSpec spec : layout.tensors()) {
      check(get(names.apply(spec.name())), spec);
    }
    for (TensorSpec spec : layout.tensors()) {
      read(get(names.apply(spec.name())), spec, vector);
    }
  }

  static List<Long> shapeOf(TensorSpec spec) {
    return spec.shape().stream().map(Integer::longValue).toList();
  }

  void check(StoredTensor tensor, TensorSpec spec) throws ModelFileException {
    if (!tensor.shape().equals(shapeOf(spec)) || !tensor.dtype().isFloating()) {
      throw ModelFileException.formatted(
          "%s, tensor %s, offset %s: %s of shape %s (expected F32, F16, BF16 or F64 of shape %s)",
          path, tensor.name(), tensor.offset(), tensor.dtype(), tensor.shape(), spec.shape());
    }
  }

  /**
   * A tensor as it is stored, which stays valid after this file is closed. Only float64 is read,
   * and becomes float32.
   *
   * @throws ModelFileException if it is not a float tensor of the expected shape
   */
  public StoredMatrix map(StoredTensor tensor, TensorSpec spec) throws IOException {
    check(tensor, spec);
    int rows = StoredMatrix.rowsOf(spec);
    int columns = StoredMatrix.columnsOf(spec);
    WeightFormat format = format(tensor.dtype());
    if (format == null) {
      Float32Vector values = Float32Vector.allocate(spec.size());
      read(tensor, new TensorSpec(spec.name(), spec.shape(), 0), values);
      return new StoredMatrix(values.segment(), rows, columns, WeightFormat.FLOAT32);
    }
    if (lasting == null) {
      try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
        lasting = channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes.byteSize(), Arena.ofAuto());
      }
    }
    return new StoredMatrix(
        lasting.asSlice(tensor.offset(), tensor.bytes()), rows, columns, format);
  }

  private static @Nullable WeightFormat format(Dtype dtype) {
    return switch (dtype) {
      case F32 -> WeightFormat.FLOAT32;
      case BF16 -> WeightFormat.BFLOAT16;
      case F16 -> WeightFormat.FLOAT16;
      default -> null;
    };
  }

  /** Reads a tensor that has passed {@link #check}. The file's pages do not stay in the process. */
  void read(StoredTensor tensor, TensorSpec spec, FlatVector vector) {
    MemorySegment from = segment(tensor);
    if (!arena.scope().isAlive()) {
      throw new IllegalStateException(path + " is closed"); // The kernels would not notice.
    }
    WeightFormat format = format(tensor.dtype());
    if (format != null && vector instanceof Float32Vector all) {
      Float32Vector to = all.view(spec);
      int size = tensor.dtype().bytes();
      for (long done = 0; done < from.byteSize(); done += PIECE) {
        MemorySegment piece = piece(from, done);
        long target = to.address() + done / size * Float.BYTES;
        WeightKernels.widen(format, piece.address(), target, (int) piece.byteSize() / size);
        piece.unload();
      }
      Reference.reachabilityFence(to);
      return;
    }
    for (long i = 0; i < spec.size(); i++) {
      vector.set(spec.offset() + i, element(tensor, from, i));
    }
  }

  private static double element(StoredTensor tensor, MemorySegment from, long i) {
    return switch (tensor.dtype()) {
      case F32 -> from.getAtIndex(FLOAT, i);
      case F16 -> Float.float16ToFloat(from.getAtIndex(SHORT, i));
      case BF16 -> Dtype.ofBfloat16(from.getAtIndex(SHORT, i));
      default -> from.getAtIndex(DOUBLE, i);
    };
  }

  /** Whether two tensors are floating-point numbers of the same shape and values. */
  boolean hasSameValues(StoredTensor tensor, SafetensorsFile file, StoredTensor other) {
    if (!tensor.shape().equals(other.shape())
        || !tensor.dtype().isFloating()
        || !other.dtype().isFloating()) {
      return false;
    }
    MemorySegment ours = segment(tensor);
    MemorySegment theirs = file.segment(other);
    if (tensor.dtype() == other.dtype()) {
      return hasSameBytes(ours, theirs);
    }
    for (long i = 0; i < tensor.size(); i++) {
      if (element(tensor, ours, i) != element(other, theirs, i)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasSameBytes(MemorySegment ours, MemorySegment theirs) {
    boolean same = true;
    for (long done = 0; same && done < ours.byteSize(); done += PIECE) {
      MemorySegment one = piece(ours, done);
      MemorySegment other = piece(theirs, done);
      same = one.mismatch(other) < 0;
      one.unload();
      other.unload();
    }
    return same;
  }

  private static MemorySegment piece(MemorySegment all, long offset) {
    return all.asSlice(offset, Math.min(PIECE, all.byteSize() - offset));
  }

  /** CRC32C of a tensor's bytes. */
  public int checksum(StoredTensor tensor) {
    MemorySegment from = segment(tensor);
    CRC32C crc = new CRC32C();
    for (long done = 0; done < from.byteSize(); done += PIECE) {
      MemorySegment piece = piece(from, done);
      crc.update(piece.asByteBuffer());
      piece.unload();
    }
    return (int) crc.getValue();
  }

  /** Index of the first NaN or infinity in a float tensor; −1 if there is none. */
  public long firstNonFinite(StoredTensor tensor) {
    if (!tensor.dtype().isFloating()) {
      return -1;
    }
    MemorySegment from = segment(tensor);
    for (long done = 0; done < from.byteSize(); done += PIECE) {
      MemorySegment piece = piece(from, done);
      long found = firstNonFinite(tensor, piece);
      piece.unload();
      if (found >= 0) {
        return done / tensor.dtype().bytes() + found;
      }
    }
    return -1;
  }

  private static long firstNonFinite(StoredTensor tensor, MemorySegment piece) {
    if (tensor.dtype() == Dtype.F32
        && piece.address() % Float.BYTES == 0
        && Float32Vector.wrap(piece).isFinite()) {
      // The usual case, checked with vector instructions.
      return -1;
    }
    long elements = piece.byteSize() / tensor.dtype().bytes();
    for (long i = 0; i < elements; i++) {
      if (!Double.isFinite(element(tensor, piece, i))) {
        return i;
      }
    }
    return -1;
  }

  MemorySegment segment(StoredTensor tensor) {
    return bytes.asSlice(tensor.offset(), tensor.bytes());
  }

  /** Unmaps the file. */
  @Override
  public void close() {
    arena.close();
  }
}
