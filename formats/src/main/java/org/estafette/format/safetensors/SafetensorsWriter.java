package org.estafette.format.safetensors;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.apache.commons.io.function.IOConsumer;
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

  private final Map<String, Source> sources = new LinkedHashMap<>();
  private final Map<String, String> metadata = new LinkedHashMap<>();

  @FunctionalInterface
  public interface Sink {
    void write(ByteBuffer bytes) throws IOException;
  }

  /** Gives a tensor's values when it is their turn to be written. */
  @FunctionalInterface
  public interface Values {
    /** The values, which are not used after the next call. */
    Float32Vector of(TensorSpec tensor) throws IOException;
  }

  /** A tensor, whose {@code data} writes it in chunks of bounded size. */
  private record Source(
      String name, Dtype dtype, List<Long> shape, long bytes, IOConsumer<Sink> data) {
    StoredTensor at(long offset) {
      return new StoredTensor(name, dtype, shape, offset, bytes);
    }
  }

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
    return switch (vector) {
      case Float32Vector f -> add(spec, f::view, name, dtype);
      case Float64Vector d -> add(spec, name, dtype, sink -> doubles(d, spec, sink));
    };
  }

  /**
   * Adds a tensor that is in memory only while it is written.
   *
   * @param dtype F32, F16 or BF16
   */
  public SafetensorsWriter add(TensorSpec spec, Values values, String name, Dtype dtype) {
    return dtype == Dtype.F32
        ? add(spec, name, dtype, sink -> bytes(values.of(spec).segment(), sink))
        : add(spec, name, dtype, sink -> halves(values.of(spec), name, dtype, sink));
  }

  private SafetensorsWriter add(TensorSpec spec, String name, Dtype dtype, IOConsumer<Sink> data) {
    add(new Source(name, dtype, SafetensorsFile.shapeOf(spec), spec.size() * dtype.bytes(), data));
    return this;
  }

  private void add(Source source) {
    Require.argument(
        !source.name().equals(SafetensorsHeader.METADATA)
            && sources.putIfAbsent(source.name(), source) == null,
        "tensor %s: the name is taken (expected one not in %s)",
        source.name(),
        sources.keySet());
  }

  /** Adds a tensor of a file as it is. The file must stay open until this one is written. */
  public void copy(SafetensorsFile file, StoredTensor tensor) {
    MemorySegment from = file.segment(tensor);
    IOConsumer<Sink> data = sink -> bytes(from, sink);
    add(new Source(tensor.name(), tensor.dtype(), tensor.shape(), tensor.bytes(), data));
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
    IOConsumer<Sink> data =
        sink -> {
          bytes(stored.bytes(), sink);
          stored.release();
        };
    add(new Source(name, dtype, SafetensorsFile.shapeOf(spec), stored.bytes().byteSize(), data));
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
    List<Source> ordered = new ArrayList<>(sources.values());
    // The sort is stable: tensors with the same element size stay in the order in which they were
    // added.
    ordered.sort(Comparator.comparingInt((Source s) -> -s.dtype().bytes()));
    List<StoredTensor> places = new ArrayList<>();
    long end = 0;
    for (Source s : ordered) {
      places.add(s.at(end));
      end += s.bytes();
    }
    byte[] header = SafetensorsHeader.encode(places, metadata);
    sink.write(ByteBuffer.wrap(header));
    Map<StoredTensor, Integer> checksums = new LinkedHashMap<>();
    for (int i = 0; i < places.size(); i++) {
      Source source = ordered.get(i);
      CRC32C crc = new CRC32C();
      Sink summing =
          bytes -> {
            crc.update(bytes.duplicate());
            sink.write(bytes);
          };
      source.data().accept(summing);
      checksums.put(source.at(header.length + places.get(i).offset()), (int) crc.getValue());
    }
    return checksums;
  }

  /** Writes memory as it is, since the format and all supported machines are little-endian. */
  private static void bytes(MemorySegment bytes, Sink sink) throws IOException {
    for (long done = 0; done < bytes.byteSize(); done += CHUNK) {
      sink.write(bytes.asSlice(done, Math.min(CHUNK, bytes.byteSize() - done)).asByteBuffer());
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
        throw ModelFileException.formatted(
            "the tensor %s holds %s, which %s",
            name,
            value,
            dtype == Dtype.BF16
                ? "bf16 cannot store (expected a number of at most 3.38e38); use --dtype f32"
                : "f16 cannot store (expected a number of at most 65504); use --dtype bf16 or f32");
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
