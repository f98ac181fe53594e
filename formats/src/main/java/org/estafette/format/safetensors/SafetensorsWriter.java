package org.estafette.format.safetensors;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.estafette.format.ModelFileException;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;

/**
 * Writes tensors to a safetensors file as a stream. Vectors are not copied: they must not change
 * until {@link #writeTo} has returned. The padding between the tensors of a {@link Layout} is not
 * written; tensors with 8-byte elements come first.
 */
public final class SafetensorsWriter {
  private static final int CHUNK = 1 << 20;

  private final List<Source> sources = new ArrayList<>();
  private final Set<String> names = new LinkedHashSet<>();
  private final Map<String, String> metadata = new LinkedHashMap<>();

  @FunctionalInterface
  public interface Sink {
    void write(ByteBuffer bytes) throws IOException;
  }

  /** Writes a tensor's data in chunks of bounded size. */
  @FunctionalInterface
  private interface Data {
    void writeTo(Sink sink) throws IOException;
  }

  /** Gives a tensor's values when it is their turn to be written. */
  @FunctionalInterface
  public interface Values {
    /** The values, which are not used after the next call. */
    Float32Vector of(TensorSpec tensor) throws IOException;
  }

  private record Source(String name, Dtype dtype, List<Long> shape, long bytes, Data data) {}

  public SafetensorsWriter metadata(String key, String value) {
    metadata.put(key, value);
    return this;
  }

  /** Adds all tensors of a vector with the names of its layout. */
  public SafetensorsWriter add(Layout layout, FlatVector vector) {
    return add(layout, vector, UnaryOperator.identity());
  }

  /**
   * Adds all tensors of a vector.
   *
   * @param names maps tensor names of the layout to those in the file
   * @throws IllegalArgumentException if the vector's length does not match the layout, or a name is
   *     taken
   */
  public SafetensorsWriter add(Layout layout, FlatVector vector, UnaryOperator<String> names) {
    SafetensorsFile.checkLength(layout, vector);
    for (TensorSpec spec : layout.tensors()) {
      add(spec, vector, names.apply(spec.name()), ofVector(vector));
    }
    return this;
  }

  public static Dtype ofVector(FlatVector vector) {
    return vector instanceof Float32Vector ? Dtype.F32 : Dtype.F64;
  }

  /**
   * Adds one tensor of a vector.
   *
   * @param name in the file
   * @param dtype the vector's own, or F16 or BF16 for a float32 vector
   */
  public SafetensorsWriter add(TensorSpec spec, FlatVector vector, String name, Dtype dtype) {
    Data data =
        switch (vector) {
          case Float32Vector f when dtype == Dtype.F32 -> sink -> floats(f.view(spec), sink);
          case Float32Vector f -> sink -> halves(f.view(spec), name, dtype, sink);
          case Float64Vector d -> sink -> doubles(d, spec, sink);
        };
    add(
        name,
        dtype,
        spec.shape().stream().map(Integer::longValue).toList(),
        spec.size() * dtype.bytes(),
        data);
    return this;
  }

  /**
   * Adds a tensor that is in memory only while it is written.
   *
   * @param dtype F32, F16 or BF16
   */
  public SafetensorsWriter add(TensorSpec spec, Values values, String name, Dtype dtype) {
    Data data =
        dtype == Dtype.F32
            ? sink -> floats(values.of(spec), sink)
            : sink -> halves(values.of(spec), name, dtype, sink);
    List<Long> shape = spec.shape().stream().map(Integer::longValue).toList();
    add(name, dtype, shape, spec.size() * dtype.bytes(), data);
    return this;
  }

  private void add(String name, Dtype dtype, List<Long> shape, long bytes, Data data) {
    Require.argument(
        !name.equals(SafetensorsHeader.METADATA) && names.add(name),
        "tensor %s: the name is taken (expected one not in %s)",
        name,
        names);
    sources.add(new Source(name, dtype, shape, bytes, data));
  }

  /** Adds a tensor of a file as it is. The file must stay open until this one is written. */
  public void copy(SafetensorsFile file, StoredTensor tensor) {
    add(
        tensor.name(),
        tensor.dtype(),
        tensor.shape(),
        tensor.bytes(),
        copyOf(file.segment(tensor)));
  }

  /**
   * Adds a tensor in the type in which it is stored.
   *
   * @param name in the file
   * @throws IllegalArgumentException if it is quantized
   */
  public void copy(TensorSpec spec, StoredMatrix stored, String name) {
    Dtype dtype =
        switch (stored.format()) {
          case FLOAT32 -> Dtype.F32;
          case BFLOAT16 -> Dtype.BF16;
          case FLOAT16 -> Dtype.F16;
          default ->
              throw new IllegalArgumentException(
                  name + " is in " + stored.format() + " (expected floating-point numbers)");
        };
    Data data =
        sink -> {
          copyOf(stored.bytes()).writeTo(sink);
          stored.release();
        };
    List<Long> shape = spec.shape().stream().map(Integer::longValue).toList();
    add(name, dtype, shape, stored.bytes().byteSize(), data);
  }

  private static Data copyOf(MemorySegment bytes) {
    return sink -> {
      for (long done = 0; done < bytes.byteSize(); done += CHUNK) {
        sink.write(bytes.asSlice(done, Math.min(CHUNK, bytes.byteSize() - done)).asByteBuffer());
      }
    };
  }

  public boolean isEmpty() {
    return sources.isEmpty();
  }

  /**
   * Writes the file.
   *
   * @return the checksum (CRC32C) of each tensor, ordered by offset
   */
  public Map<StoredTensor, Integer> writeTo(Sink sink) throws IOException {
    List<Source> ordered = new ArrayList<>(sources);
    // The sort is stable: tensors with the same element size stay in the order in which they were
    // added.
    ordered.sort(Comparator.comparingInt((Source s) -> -s.dtype().bytes()));
    List<StoredTensor> places = new ArrayList<>();
    long end = 0;
    for (Source s : ordered) {
      places.add(new StoredTensor(s.name(), s.dtype(), s.shape(), end, s.bytes()));
      end += s.bytes();
    }
    byte[] header = SafetensorsHeader.encode(places, metadata);
    sink.write(ByteBuffer.wrap(header));
    Map<StoredTensor, Integer> checksums = new LinkedHashMap<>();
    for (int i = 0; i < places.size(); i++) {
      StoredTensor p = places.get(i);
      CRC32C crc = new CRC32C();
      ordered
          .get(i)
          .data()
          .writeTo(bytes -> {
            crc.update(bytes.duplicate());
            sink.write(bytes);
          });
      checksums.put(
          new StoredTensor(p.name(), p.dtype(), p.shape(), header.length + p.offset(), p.bytes()),
          (int) crc.getValue());
    }
    return checksums;
  }

  private static void floats(Float32Vector vector, Sink sink) throws IOException {
    MemorySegment segment = vector.segment();
    if (ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN) {
      for (long done = 0; done < segment.byteSize(); done += CHUNK) {
        long n = Math.min(CHUNK, segment.byteSize() - done);
        sink.write(segment.asSlice(done, n).asByteBuffer());
      }
      return;
    }
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK).order(ByteOrder.LITTLE_ENDIAN);
    for (long i = 0; i < vector.length(); i++) {
      chunk.putFloat(segment.getAtIndex(ValueLayout.JAVA_FLOAT, i));
      if (!chunk.hasRemaining() || i + 1 == vector.length()) {
        sink.write(chunk.flip());
        chunk.clear();
      }
    }
  }

  private static void halves(Float32Vector vector, String name, Dtype dtype, Sink sink)
      throws IOException {
    MemorySegment segment = vector.segment();
    ByteBuffer chunk =
        ByteBuffer.allocate((int) Math.min(CHUNK, vector.length() * 2))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (long i = 0; i < vector.length(); i++) {
      float value = segment.getAtIndex(ValueLayout.JAVA_FLOAT, i);
      short bits = dtype == Dtype.BF16 ? Dtype.bfloat16(value) : Float.floatToFloat16(value);
      float stored = dtype == Dtype.BF16 ? Dtype.ofBfloat16(bits) : Float.float16ToFloat(bits);
      if (Float.isInfinite(stored) && !Float.isInfinite(value)) {
        throw new ModelFileException(
            "the tensor "
                + name
                + " holds "
                + value
                + ", which "
                + (dtype == Dtype.BF16
                    ? "bf16 cannot store (expected a number of at most 3.38e38); use --dtype f32"
                    : "f16 cannot store (expected a number of at most 65504); use --dtype bf16 or"
                        + " f32"));
      }
      chunk.putShort(bits);
      if (!chunk.hasRemaining() || i + 1 == vector.length()) {
        sink.write(chunk.flip());
        chunk.clear();
      }
    }
  }

  private static void doubles(Float64Vector vector, TensorSpec spec, Sink sink) throws IOException {
    ByteBuffer chunk =
        ByteBuffer.allocate((int) Math.min(CHUNK, spec.size() * 8)).order(ByteOrder.LITTLE_ENDIAN);
    for (long i = 0; i < spec.size(); i++) {
      chunk.putDouble(vector.get(spec.offset() + i));
      if (!chunk.hasRemaining() || i + 1 == spec.size()) {
        sink.write(chunk.flip());
        chunk.clear();
      }
    }
  }
}
