package org.estafette.kernel;

import static org.estafette.kernel.KernelCase.exact;

import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * What {@link KernelCheck} asks of the outer steps and the codecs. Nodes rely on these to give the
 * same bits on every machine.
 */
final class ExchangeCases {
  private static final int N = 531;

  private ExchangeCases() {}

  static List<KernelCase<OuterKernels>> outer() {
    LinearStep[] steps = {
      LinearStep.plain(0.7),
      LinearStep.momentum(0.9, 0.5, 0.6, 0.3),
      LinearStep.accumulate(0.25, 0.1, 0.2),
      LinearStep.refresh(0.9, 0.5, 0.25, 0.6, 0.2, 0.1)
    };
    AdamStep adam = new AdamStep(0.1, 0.9, 0.95, 1e-8, 0.1, 3, 0.7);
    return List.of(
        exact("fill", (k, o) -> k.fill(o.floats(N), N, 0.3f)),
        exact("scale", (k, o) -> k.scale(o.floats(N), N, 0.3f)),
        exact("axpy", (k, o) -> k.axpy(o.floats(N), o.floats(N), N, 0.3f)),
        exact("addScaled", (k, o) -> k.addScaled(o.floats(N), o.floats(N), o.floats(N), N, 0.3f)),
        exact("difference", (k, o) -> k.difference(o.floats(N), o.floats(N), o.floats(N), N)),
        exact(
            "weightedSum",
            (k, o) -> k.weightedSum(o.floats(N), four(o), new double[] {0.1, 0.2, 0.3, 0.4}, 4, N)),
        exact("dot", (k, o) -> o.exactResult(k.dot(o.floats(N), o.floats(N), N))),
        exact(
            "isFinite",
            (k, o) -> {
              long x = o.scratch(N);
              o.result(k.isFinite(x, N) ? 1 : 0);
              RawMemory.set(x + 4 * 100, Float.NaN);
              o.result(k.isFinite(x, N) ? 1 : 0);
            }),
        exact(
            "delayCompensate",
            (k, o) -> k.delayCompensate(o.floats(N), o.floats(N), o.floats(N), N, 0.3f)),
        exact(
            "linearSteps",
            (k, o) -> k.linearSteps(o.floats(N), o.floats(N), o.floats(N), four(o), steps, 4, N)),
        exact(
            "adamStep",
            (k, o) -> k.adamStep(o.floats(N), o.floats(N), o.positive(N), o.floats(N), adam, N)));
  }

  private static long[] four(RandomOperands o) {
    return new long[] {o.floats(N), o.floats(N), o.floats(N), o.floats(N)};
  }

  /** A case takes whether to use the vector loops, which this processor must have. */
  static List<KernelCase<Boolean>> codecs() {
    return List.of(
        exact("8 bits", (vectors, o) -> blocks(new BlockQuantizer(8, vectors), o)),
        exact("4 bits", (vectors, o) -> blocks(new BlockQuantizer(4, vectors), o)),
        exact("2 bits", (vectors, o) -> bins(new BinQuantizer(2, vectors), o)),
        exact("1 bit", (vectors, o) -> bins(new BinQuantizer(1, vectors), o)),
        exact("top-k", (vectors, o) -> topK(new TopK(256, 8, TopK.Levels.MEANS, vectors), o)));
  }

  private static void blocks(BlockQuantizer codec, RandomOperands o) {
    long x = o.floats(N);
    long packed = o.bytes(codec.packedBytes(N)).address();
    codec.quantize(x, N, 7);
    o.result(codec.pack(x, N, packed) ? 1 : 0);
    codec.unpack(packed, N, o.floats(N));
    codec.encode(o.floats(N), o.floats(N), N, o.bytes(codec.packedBytes(N)).address());
  }

  private static void bins(BinQuantizer codec, RandomOperands o) {
    int n = BinQuantizer.BLOCK + 19;
    MemorySegment encoded = o.bytes(codec.bytes(n));
    codec.encode(o.floats(n), o.floats(n), n, encoded.address());
    codec.decode(encoded, o.floats(n), n);
    // The vector loop leaves the scratch alone, so it is not among the results.
    codec.addBlock(encoded.address(), BinQuantizer.BLOCK, 0.3f, o.floats(n), o.scratch(n));
  }

  private static void topK(TopK codec, RandomOperands o) {
    MemorySegment encoded = o.bytes(codec.maxBytes(N));
    o.result((double) codec.encode(o.floats(N), o.floats(N), N, encoded.address()));
    o.result((double) TopK.decode(encoded, codec.chunk(), o.bytes(4L * N).address(), N));
  }
}
