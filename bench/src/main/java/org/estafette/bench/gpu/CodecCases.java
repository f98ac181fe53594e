package org.estafette.bench.gpu;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.estafette.device.CodecOps;
import org.estafette.device.Device;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/** Compares a device's compression with the CPU's, bit for bit: bytes, sent values and errors. */
final class CodecCases {
  /** Elements on either side of the part, which must stay as they are. */
  private static final int MARGIN = 3;

  /** Longer than the pieces in which a GPU takes a vector. */
  static final int LONG = (1 << 20) + 7001;

  @FunctionalInterface
  private interface Kernel {
    long encode(CodecOps ops, @Nullable Float32Vector error, Float32Vector x, int n, long to);
  }

  private CodecCases() {}

  /** The difference of a case is 0 if all bits agree, else 1. */
  static List<Agreement> compare(Device device, long seed, int... lengths) {
    // Throws if the device is full. Its codecs would use the CPU then, and agree with it.
    device.synchronize();
    CodecOps ops = device.codecs();
    Map<String, Kernel> kernels = new LinkedHashMap<>();
    for (int bits : new int[] {1, 2, 4, 8}) {
      kernels.put(bits + "-bit", quantize(bits, 1, 0));
      kernels.put(bits + "-bit fragments", quantize(bits, 3, 2));
    }
    kernels.put("top-k", sparsify(new TopK(TopK.CHUNK, 128, TopK.Levels.MEANS)));
    kernels.put("top-k of all", sparsify(new TopK(1000, 1000, TopK.Levels.SIGMA)));
    List<Agreement> all = new ArrayList<>();
    kernels.forEach((name, kernel) -> {
      for (int n : lengths) {
        all.add(compare(name, kernel, ops, n, true, seed));
        all.add(compare(name, kernel, ops, n, false, seed));
      }
    });
    return all;
  }

  private static Kernel quantize(int bits, int every, int first) {
    return (ops, error, x, n, to) -> ops.quantize(bits, every, first, error, x, MARGIN, n, to);
  }

  private static Kernel sparsify(TopK top) {
    return (ops, error, x, n, to) -> ops.sparsify(top, error, x, MARGIN, n, to);
  }

  private static Agreement compare(
      String name, Kernel kernel, CodecOps ops, int n, boolean feedback, long seed) {
    boolean same =
        twoPushes(kernel, ops, n, feedback, seed)
            .equals(twoPushes(kernel, CodecOps.host(), n, feedback, seed));
    return new Agreement(name + " n=" + n + " feedback=" + feedback, same ? 0 : 1, 0);
  }

  private static List<ByteBuffer> twoPushes(
      Kernel kernel, CodecOps ops, int n, boolean feedback, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Float32Vector error = Float32Vector.allocate(n + 2L * MARGIN);
    Float32Vector x = Float32Vector.allocate(error.length());
    Float32Vector out = Float32Vector.allocate(n + 16L);
    float[] values = new float[n + 2 * MARGIN];
    List<ByteBuffer> results = new ArrayList<>();
    for (int push = 0; push < 2; push++) {
      for (int i = 0; i < values.length; i++) {
        values[i] = element(i, push, random);
      }
      x.segment().copyFrom(MemorySegment.ofArray(values));
      long bytes = kernel.encode(ops, feedback ? error : null, x, n, out.address() + 1);
      for (MemorySegment s :
          List.of(out.segment().asSlice(1, bytes), x.segment(), error.segment())) {
        results.add(ByteBuffer.wrap(s.toArray(ValueLayout.JAVA_BYTE)));
      }
    }
    return results;
  }

  /** Normal numbers, with chunks of ties, of zeros, and of the smallest and the largest numbers. */
  private static float element(int i, int push, SplittableRandom random) {
    return switch ((i - MARGIN) / TopK.CHUNK) {
      case 1 -> random.nextInt(-2, 3);
      case 2 -> 0;
      case 3 -> i % 100 == 0 ? 1 : 0;
      case 4 -> random.nextInt(-9, 10) * Float.MIN_VALUE;
      case 5 -> push == 1 && i % 16 == 0 ? Float.MAX_VALUE : 1;
      default -> (float) random.nextGaussian();
    };
  }
}
