package org.estafette.format.gguf;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.stream.Stream;
import org.estafette.format.safetensors.Dtype;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightQuantizer;

/** How a GGUF file stores the numbers of a tensor. */
public enum GgufType {
  F32(WeightFormat.FLOAT32, 0, 0, Float.MAX_VALUE),
  F16(WeightFormat.FLOAT16, 1, 1, 65_504),
  BF16(WeightFormat.BFLOAT16, 30, 32, 3.38e38f),
  Q8_0(WeightFormat.Q8_0, 8, 7, 127 * 65_504),
  Q4_0(WeightFormat.Q4_0, 2, 2, 8 * 65_504);

  private final WeightFormat format;
  private final int tensorCode;
  private final int fileCode;
  private final float largest;

  GgufType(WeightFormat format, int tensorCode, int fileCode, float largest) {
    this.format = format;
    this.tensorCode = tensorCode;
    this.fileCode = fileCode;
    this.largest = largest;
  }

  /** The type that rounds as a format does. */
  public static GgufType of(WeightFormat format) {
    return Stream.of(values()).filter(type -> type.format() == format).findAny().orElseThrow();
  }

  /** The format that rounds as it does. */
  public WeightFormat format() {
    return format;
  }

  /** Its number as the type of a tensor. */
  int tensorCode() {
    return tensorCode;
  }

  /** Its number as {@code general.file_type}, the type of most tensors. */
  int fileCode() {
    return fileCode;
  }

  /** The largest magnitude that it can store. */
  float largest() {
    return largest;
  }

  boolean fits(int columns) {
    return columns % format.block() == 0;
  }

  long bytes(long numbers) {
    return format.bytes(numbers);
  }

  /** Appends a row to a little-endian buffer. */
  void put(float[] row, ByteBuffer out) {
    if (this == Q8_0 || this == Q4_0) {
      WeightQuantizer quantizer = this == Q8_0 ? WeightQuantizer.Q8_0 : WeightQuantizer.Q4_0;
      quantizer.quantize(row, MemorySegment.ofBuffer(out));
      out.position(out.position() + (int) bytes(row.length));
    } else if (this == F32) {
      for (float x : row) {
        out.putFloat(x);
      }
    } else {
      for (float x : row) {
        out.putShort(this == F16 ? Float.floatToFloat16(x) : Dtype.bfloat16(x));
      }
    }
  }

  /** Its name in llama.cpp, such as q8_0. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
