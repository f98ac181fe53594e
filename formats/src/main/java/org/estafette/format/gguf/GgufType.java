package org.estafette.format.gguf;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.stream.Stream;
import org.estafette.format.safetensors.Dtype;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightQuantizer;
import org.jspecify.annotations.Nullable;

/** How a GGUF file stores the numbers of a tensor. */
public enum GgufType {
  F32(0, 0, Float.MAX_VALUE, null),
  F16(1, 1, 65_504, null),
  BF16(30, 32, 3.38e38f, null),
  Q8_0(8, 7, 127 * 65_504, WeightQuantizer.Q8_0),
  Q4_0(2, 2, 8 * 65_504, WeightQuantizer.Q4_0);

  private final int tensorCode;
  private final int fileCode;
  private final float largest;
  private final @Nullable WeightQuantizer quantizer;

  GgufType(int tensorCode, int fileCode, float largest, @Nullable WeightQuantizer quantizer) {
    this.tensorCode = tensorCode;
    this.fileCode = fileCode;
    this.largest = largest;
    this.quantizer = quantizer;
  }

  /** The type that rounds as a format does. */
  public static GgufType of(WeightFormat format) {
    return Stream.of(values()).filter(type -> type.format() == format).findAny().orElseThrow();
  }

  /** The format that rounds as it does. */
  public WeightFormat format() {
    return switch (this) {
      case F32 -> WeightFormat.FLOAT32;
      case F16 -> WeightFormat.FLOAT16;
      case BF16 -> WeightFormat.BFLOAT16;
      case Q8_0 -> WeightFormat.Q8_0;
      case Q4_0 -> WeightFormat.Q4_0;
    };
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
    return quantizer == null || columns % WeightQuantizer.BLOCK == 0;
  }

  long bytes(long numbers) {
    return quantizer == null ? numbers * (this == F32 ? 4 : 2) : quantizer.bytes(numbers);
  }

  /** Appends a row to a little-endian buffer. */
  void put(float[] row, ByteBuffer out) {
    if (quantizer != null) {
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
