package org.estafette.format.gguf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntUnaryOperator;
import org.estafette.format.ModelFileException;
import org.estafette.format.safetensors.SafetensorsWriter.Sink;

/** Writes the bytes of a GGUF file, version 3, as a stream. The format is ggml's docs/gguf.md. */
final class GgufWriter {
  private static final int VERSION = 3;
  private static final int ALIGNMENT = 32;
  private static final int CHUNK = 1 << 20;

  // The types of values.
  private static final int UINT32 = 4;
  private static final int INT32 = 5;
  private static final int FLOAT32 = 6;
  private static final int BOOL = 7;
  private static final int STRING = 8;
  private static final int ARRAY = 9;

  private final Sink sink;
  private ByteBuffer buffer = ByteBuffer.allocate(CHUNK).order(ByteOrder.LITTLE_ENDIAN);
  private long flushed;

  private GgufWriter(Sink sink) {
    this.sink = sink;
  }

  @FunctionalInterface
  interface Rows {
    void read(int row, float[] into) throws IOException;

    /** These rows in another order; {@code source} gives the row from which each is read. */
    default Rows reordered(IntUnaryOperator source) {
      return (row, into) -> read(source.applyAsInt(row), into);
    }

    /** As {@link #reordered}, for the columns. */
    default Rows withColumns(IntUnaryOperator source) {
      return (row, into) -> {
        float[] stored = new float[into.length];
        read(row, stored);
        for (int i = 0; i < into.length; i++) {
          into[i] = stored[source.applyAsInt(i)];
        }
      };
    }

    default Rows map(DoubleUnaryOperator change) {
      return (row, into) -> {
        read(row, into);
        for (int i = 0; i < into.length; i++) {
          into[i] = (float) change.applyAsDouble(into[i]);
        }
      };
    }
  }

  /** Loads a tensor when its turn has come. */
  @FunctionalInterface
  interface Source {
    /** The rows, which need stay valid only until the next tensor is loaded. */
    Rows load() throws IOException;
  }

  /**
   * @param shape ends with the length of a row
   */
  record Tensor(String name, List<Integer> shape, GgufType type, Source source) {
    int rows() {
      return shape.stream().limit(shape.size() - 1L).reduce(1, Math::multiplyExact);
    }

    int columns() {
      return shape.getLast();
    }
  }

  /**
   * @param metadata each value is an Integer, a Double (stored as float32), a Boolean, a String, or
   *     an array of int, float, boolean or String
   * @throws ModelFileException if a tensor has a number that its type cannot store
   */
  static void write(Map<String, Object> metadata, List<Tensor> tensors, Sink sink)
      throws IOException {
    GgufWriter out = new GgufWriter(sink);
    out.header(metadata, tensors);
    for (Tensor tensor : tensors) {
      out.data(tensor);
    }
    out.flush();
  }

  private void header(Map<String, Object> metadata, List<Tensor> tensors) throws IOException {
    room(24).put("GGUF".getBytes(StandardCharsets.US_ASCII)).putInt(VERSION);
    buffer.putLong(tensors.size()).putLong(metadata.size());
    for (Map.Entry<String, Object> entry : metadata.entrySet()) {
      string(entry.getKey());
      value(entry.getValue());
    }
    long offset = 0;
    for (Tensor tensor : tensors) {
      string(tensor.name());
      room(4).putInt(tensor.shape().size());
      for (int size : tensor.shape().reversed()) {
        room(8).putLong(size);
      }
      room(12).putInt(tensor.type().tensorCode()).putLong(offset);
      offset += tensor.rows() * tensor.type().bytes(tensor.columns());
      offset += padding(offset);
    }
    align();
  }

  private void value(Object value) throws IOException {
    switch (value) {
      case Integer n -> room(8).putInt(UINT32).putInt(n);
      case Double x -> room(8).putInt(FLOAT32).putFloat(x.floatValue());
      case Boolean flag -> room(5).putInt(BOOL).put((byte) (flag ? 1 : 0));
      case String text -> {
        room(4).putInt(STRING);
        string(text);
      }
      case int[] numbers -> {
        array(INT32, numbers.length);
        for (int n : numbers) {
          room(4).putInt(n);
        }
      }
      case float[] numbers -> {
        array(FLOAT32, numbers.length);
        for (float x : numbers) {
          room(4).putFloat(x);
        }
      }
      case boolean[] flags -> {
        array(BOOL, flags.length);
        for (boolean flag : flags) {
          room(1).put((byte) (flag ? 1 : 0));
        }
      }
      case String[] texts -> {
        array(STRING, texts.length);
        for (String text : texts) {
          string(text);
        }
      }
      default -> throw new IllegalStateException("GGUF has no type for " + value.getClass());
    }
  }

  private void array(int type, int length) throws IOException {
    room(16).putInt(ARRAY).putInt(type).putLong(length);
  }

  private void string(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    room(8 + bytes.length).putLong(bytes.length).put(bytes);
  }

  private void data(Tensor tensor) throws IOException {
    Rows rows = tensor.source().load();
    float[] row = new float[tensor.columns()];
    int bytes = Math.toIntExact(tensor.type().bytes(row.length));
    for (int r = 0; r < tensor.rows(); r++) {
      rows.read(r, row);
      checkRange(tensor, row);
      tensor.type().put(row, room(bytes));
    }
    align();
  }

  private static void checkRange(Tensor tensor, float[] row) throws ModelFileException {
    float largest = tensor.type().largest();
    for (float x : row) {
      if (Float.isNaN(x) || Math.abs(x) > largest) {
        throw ModelFileException.formatted(
            "the tensor %s holds %s, which %s cannot store (expected a number of at most %.5g);"
                + " %s",
            tensor.name(),
            x,
            tensor.type(),
            largest,
            Float.isFinite(x)
                ? "choose bf16 or f32"
                : "if the run diverged, export an earlier checkpoint");
      }
    }
  }

  private void align() throws IOException {
    int zeros = padding(flushed + buffer.position());
    room(zeros).put(new byte[zeros]);
  }

  private static int padding(long position) {
    return Math.floorMod(-position, ALIGNMENT);
  }

  private ByteBuffer room(int bytes) throws IOException {
    if (buffer.remaining() < bytes) {
      flush();
    }
    if (buffer.capacity() < bytes) {
      buffer = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
    return buffer;
  }

  private void flush() throws IOException {
    flushed += buffer.position();
    sink.write(buffer.flip());
    buffer.clear();
  }
}
