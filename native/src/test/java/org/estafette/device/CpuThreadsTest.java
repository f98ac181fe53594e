package org.estafette.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.stream.Stream;
import org.estafette.kernel.AdamStep;
import org.estafette.kernel.BinQuantizer;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.CoordinateSort;
import org.estafette.kernel.DecoderKernels;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.LinearStep;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.PowerIteration;
import org.estafette.kernel.RowKernels;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Every operation that is shared among threads must give the same bits on any number of them and in
 * any order of its pieces, and the result of the undivided kernel.
 */
final class CpuThreadsTest extends SharedOperations {

  private void addVectors() {
    OuterKernels k = OuterKernels.best();
    RowKernels r = RowKernels.best();
    exact("fill", () -> cpu.fill(v[0], 2), () -> k.fill(a[0], LENGTH, 2));
    exact("copy", () -> cpu.copy(v[1], v[0]), () -> copy(a[1], a[0], LENGTH));
    exact("upload", () -> cpu.upload(f[1], v[0]), () -> copy(a[1], a[0], LENGTH));
    exact("download", () -> cpu.download(v[1], f[0]), () -> copy(a[1], a[0], LENGTH));
    exact(
        "copyBlock",
        () -> cpu.copyBlock(v[1], 140, v[0], 150, ROWS, WIDTH),
        () -> each(ROWS, i -> copy(a[1] + 560L * i, a[0] + 600L * i, WIDTH)));
    exact("scale", () -> cpu.scale(v[0], 3), () -> k.scale(a[0], LENGTH, 3));
    exact("add", () -> cpu.add(v[0], v[1], v[2]), () -> r.add(a[0], a[1], a[2], LENGTH));
    exact(
        "subtract",
        () -> cpu.subtract(v[0], v[1], v[2]),
        () -> k.difference(a[0], a[1], a[2], LENGTH));
    exact("axpy", () -> cpu.axpy(3, v[1], v[0]), () -> k.axpy(a[0], a[1], LENGTH, 3));
    close(
        "dot",
        () -> numbers[0] = cpu.dot(v[0], v[1]),
        () -> numbers[0] = k.dot(a[0], a[1], LENGTH));
    exact(
        "sgd",
        () -> cpu.sgdStep(v[0], v[1], 0.5, 0.25, 2),
        () -> r.sgdStep(a[0], a[1], LENGTH, 0.5f, 0.25f, 2));
    exact(
        "momentum",
        () -> cpu.momentumStep(v[0], v[1], v[2], 0.5, 0.75, true, 0.25, 2),
        () -> r.momentumStep(a[0], a[1], a[2], LENGTH, 0.5f, 0.75f, true, 0.25f, 2));
    exact(
        "adamW",
        () -> cpu.adamWStep(v[0], v[1], v[7], v[2], 0.5, 0.5, 0.75, 0.125, 0.5, 1, 3),
        () -> r.adamWStep(a[0], a[1], a[7], a[2], LENGTH, 0.5f, 0.75f, 0.125f, 0.75f, 1, 2, 3));
  }

  private void addRows() {
    RowKernels k = RowKernels.best();
    exact(
        "addBias",
        () -> cpu.addBias(v[0], v[1], ROWS, WIDTH),
        () -> k.addBias(a[0], a[1], ROWS, WIDTH));
    close(
        "biasGradient",
        () -> cpu.biasGradient(v[0], v[1], ROWS, WIDTH),
        () -> k.biasGradient(a[0], a[1], ROWS, WIDTH));
    exact(
        "biasGelu",
        () -> cpu.biasGelu(v[0], v[1], v[2], ROWS, WIDTH),
        () -> k.biasGelu(a[0], a[1], a[2], ROWS, WIDTH));
    close(
        "biasGeluBackward",
        () -> cpu.biasGeluBackward(v[0], v[1], v[2], ROWS, WIDTH),
        () -> k.biasGeluBackward(a[0], a[1], a[2], ROWS, WIDTH));
    exact(
        "biasRelu",
        () -> cpu.biasRelu(v[0], v[1], ROWS, WIDTH),
        () -> k.biasRelu(a[0], a[1], ROWS, WIDTH));
    exact(
        "reluBackward", () -> cpu.reluBackward(v[0], v[1], N), () -> k.reluBackward(a[0], a[1], N));
    exact(
        "biasTanh",
        () -> cpu.biasTanh(v[0], v[1], ROWS, WIDTH),
        () -> k.biasTanh(a[0], a[1], ROWS, WIDTH));
    exact(
        "tanhBackward", () -> cpu.tanhBackward(v[0], v[1], N), () -> k.tanhBackward(a[0], a[1], N));
    exact(
        "layerNorm",
        () -> cpu.layerNorm(v[0], v[1], v[2], v[3], v[4], v[5], ROWS, WIDTH),
        () -> k.layerNorm(a[0], a[1], a[2], a[3], a[4], a[5], ROWS, WIDTH));
    exact(
        "residualLayerNorm",
        () ->
            cpu.residualLayerNorm(
                v[0], v[1], v[2], v[3], v[4], v[5], v[6], v[7], v[4], ROWS, WIDTH),
        () ->
            k.residualLayerNorm(a[0], a[1], a[2], a[3], a[4], a[5], a[6], a[7], a[4], ROWS, WIDTH));
    close(
        "layerNormBackward",
        () ->
            cpu.layerNormBackward(
                v[0], v[1], v[2], v[3], v[4], v[5], v[7], v[6], ROWS, WIDTH, true),
        () ->
            k.layerNormBackward(a[0], a[1], a[2], a[3], a[4], a[5], a[7], a[6], ROWS, WIDTH, true));
    exact(
        "embedding",
        () -> cpu.embedding(v[0], v[8], v[1], v[2], ROWS, 50, WIDTH),
        () -> each(ROWS, i -> k.add(row(0, i), row(1, token(i)), row(2, i % 50), WIDTH)));
    exact(
        "embeddingBackward",
        () -> cpu.embeddingBackward(v[0], v[1], v[8], v[2], ROWS, 50, WIDTH),
        () ->
            each(
                ROWS,
                i -> {
                  k.add(row(0, token(i)), row(0, token(i)), row(2, i), WIDTH);
                  k.add(row(1, i % 50), row(1, i % 50), row(2, i), WIDTH);
                }));
    close(
        "crossEntropy",
        () -> numbers[0] = cpu.crossEntropy(v[0], v[8], ROWS, WIDTH),
        () -> numbers[0] = k.crossEntropy(a[0], a[8], ROWS, WIDTH));
    close(
        "crossEntropyBackward",
        () -> numbers[0] = cpu.crossEntropyBackward(v[0], v[8], ROWS, WIDTH, 3),
        () -> numbers[0] = k.crossEntropyBackward(a[0], a[8], ROWS, WIDTH, 3));
  }

  private long row(int vector, int index) {
    return a[vector] + 4L * index * WIDTH;
  }

  private int token(int row) {
    return f[8].segment().getAtIndex(ValueLayout.JAVA_INT, row);
  }

  private void addDecoder() {
    DecoderOps ops = cpu.decoder();
    DecoderKernels k = DecoderKernels.best();
    exact(
        "lookup",
        () -> ops.lookup(v[0], v[8], v[1], ROWS, WIDTH),
        () -> each(ROWS, i -> ops.lookup(from(0, i, WIDTH), from(8, i, 1), v[1], 1, WIDTH)));
    exact(
        "lookupBackward",
        () -> ops.lookupBackward(v[0], v[8], v[1], ROWS, WIDTH),
        () ->
            each(ROWS, i -> ops.lookupBackward(v[0], from(8, i, 1), from(1, i, WIDTH), 1, WIDTH)));
    exact(
        "rmsNorm",
        () -> ops.rmsNorm(v[0], v[1], v[2], v[3], ROWS, WIDTH, 0.1f),
        () -> k.rmsNorm(a[0], a[1], a[2], a[3], ROWS, WIDTH, 0.1f));
    exact(
        "residualRmsNorm",
        () -> ops.residualRmsNorm(v[0], v[1], v[2], v[3], v[4], v[5], ROWS, WIDTH, 0.1f),
        () -> k.residualRmsNorm(a[0], a[1], a[2], a[3], a[4], a[5], ROWS, WIDTH, 0.1f));
    close(
        "rmsNormBackward",
        () -> ops.rmsNormBackward(v[0], v[1], v[2], v[3], v[7], v[4], ROWS, WIDTH, true),
        () -> k.rmsNormBackward(a[0], a[1], a[2], a[3], a[7], a[4], ROWS, WIDTH, true));
    exact(
        "headNorm",
        () -> ops.headNorm(v[0], v[1], v[2], v[3], ROWS, WIDTH, 3, 40, 0.1f),
        () ->
            each(
                ROWS,
                i ->
                    ops.headNorm(
                        from(0, i, WIDTH),
                        from(1, i, 120),
                        from(2, i, 3),
                        v[3],
                        1,
                        WIDTH,
                        3,
                        40,
                        0.1f)));
    close(
        "headNormBackward",
        () -> ops.headNormBackward(v[0], v[1], v[2], v[7], v[3], ROWS, WIDTH, 3, 40),
        () ->
            each(
                ROWS,
                i ->
                    ops.headNormBackward(
                        from(0, i, WIDTH),
                        v[1],
                        from(2, i, 120),
                        from(7, i, 3),
                        v[3],
                        1,
                        WIDTH,
                        3,
                        40)));
    exact(
        "rotate",
        () -> ops.rotate(v[0], v[1], ROWS, 50, WIDTH, 3, 40, true),
        () ->
            each(ROWS, i -> k.rotate(a[0] + 4L * i * WIDTH, a[1] + 160L * (i % 50), 3, 40, true)));
    exact(
        "swiGlu",
        () -> ops.swiGlu(v[0], v[1], ROWS, WIDTH),
        () -> k.swiGlu(a[0], a[1], ROWS, WIDTH));
    exact(
        "geGlu", () -> ops.geGlu(v[0], v[1], ROWS, WIDTH), () -> k.geGlu(a[0], a[1], ROWS, WIDTH));
    exact(
        "swiGluBackward",
        () -> ops.swiGluBackward(v[0], v[1], ROWS, WIDTH),
        () -> k.swiGluBackward(a[0], a[1], ROWS, WIDTH));
  }

  /** Adds an attention with its gradient; vector 3 is working space, and vector 4 what is kept. */
  private void addAttention(AttentionShape s) {
    DeviceVector kept = v[4].slice(0, Math.min(LENGTH, cpu.attentionKept(s)));
    close(
        s.toString(),
        () -> {
          cpu.attention(v[0], kept, v[1], s);
          cpu.attentionBackward(v[2], v[5], v[0], kept, v[1], v[3], s);
          cpu.fill(v[3], 0);
          cpu.fill(v[4], 0);
        },
        () -> {
          each(s.sequences(), i -> plainAttention(s, i * s.tokens(), 0));
          cpu.fill(v[3], 0);
          cpu.fill(v[4], 0);
        });
  }

  private void addExamples(int window) {
    int[] lengths = {70, 150, 9, 41, 5};
    int[] unused = {0, 37, 9, 8, 0};
    PackedExamples examples = new PackedExamples(2);
    each(
        lengths.length,
        e -> examples.add(new AttentionShape(1, lengths[e], 6, 8, 2, window), unused[e]));
    close(
        "examples, window=" + window,
        () -> {
          cpu.attention(v[0], v[4], v[1], examples);
          cpu.attentionBackward(v[2], v[5], v[0], v[4], v[1], v[3], examples);
          cpu.fill(v[3], 0);
        },
        () -> {
          each(
              lengths.length,
              e -> plainAttention(examples.shape(e), examples.firstRow(e), unused[e]));
          cpu.fill(v[3], 0);
        });
  }

  private void addLastToken() {
    AttentionShape s = new AttentionShape(1, 1, 6, 32, 2, 500);
    RowKernels k = RowKernels.best();
    exact(
        "attendLast",
        () -> {
          cpu.decoder().attendLast(v[0], v[1], v[2], v[3], v[4], ROWS, s);
          cpu.fill(v[4].slice(0, 6 * ROWS), 0);
        },
        () -> {
          for (int h = 0; h < 6; h++) {
            long seen = 4L * ((ROWS - 500) * 64 + h / 3 * 32);
            k.multiplyRow(a[4], a[1] + 128L * h, a[2] + seen, 64, 32, 500, true);
            k.causalSoftmax(a[4], 500, 1, 500, 500, (float) (1 / Math.sqrt(32)));
            k.multiplyRow(a[0] + 128L * h, a[4], a[3] + seen, 64, 500, 32, false);
          }
          cpu.fill(v[4].slice(0, 6 * ROWS), 0);
        });
  }

  private void addDevice() {
    addVectors();
    addRows();
    addDecoder();
    addAttention(new AttentionShape(1, 200, 9, 8, 3, Integer.MAX_VALUE));
    addAttention(new AttentionShape(2, 170, 4, 8, 1, 45));
    addAttention(new AttentionShape(3, 70, 4, 16, 2, 3));
    addAttention(new AttentionShape(7, 60, 4, 8, 4, Integer.MAX_VALUE));
    addExamples(Integer.MAX_VALUE);
    addExamples(20);
    addLastToken();
  }

  @TestFactory
  Stream<DynamicTest> operationsOfTheDeviceShouldNotDependOnTheThreads() {
    addDevice();
    return tests();
  }

  @TestFactory
  Stream<DynamicTest> theOuterStepShouldNotDependOnTheThreads() {
    OuterKernels k = OuterKernels.best();
    Float32Vector[] xs = {f[3], f[4], f[5]};
    long[] addresses = {a[3], a[4], a[5]};
    double[] weights = {0.5, -2, 3};
    LinearStep[] steps = {
      LinearStep.accumulate(0.5, 0.1, 0.2),
      LinearStep.refresh(0.9, 0.5, 0.5, 0.1, 0.2, 0.3),
      LinearStep.momentum(0.9, 1, 0.3, 0.1)
    };
    AdamStep adam = new AdamStep(0.1, 0.9, 0.99, 1e-8, 0.1, 3, 0.5);
    exact("copyFrom", () -> f[0].copyFrom(f[1]), () -> copy(a[1], a[0], LENGTH));
    exact(
        "weightedSum",
        () -> f[3].weightedSum(xs, weights, 3),
        () -> k.weightedSum(a[3], addresses, weights, 3, LENGTH));
    exact(
        "delayCompensate",
        () -> f[0].delayCompensate(2, f[1], f[2]),
        () -> k.delayCompensate(a[0], a[1], a[2], LENGTH, 2));
    exact(
        "linearSteps",
        () -> f[0].linearSteps(f[1], f[2], xs, steps, 3),
        () -> k.linearSteps(a[0], a[1], a[2], addresses, steps, 3, LENGTH));
    exact(
        "adamStep",
        () -> f[0].adamStep(f[1], f[7], f[2], adam),
        () -> k.adamStep(a[0], a[1], a[7], a[2], adam, LENGTH));
    exact(
        "trimmedMean",
        () -> f[0].trimmedMean(xs, 3, 1),
        () -> new CoordinateSort().trimmedMean(a[0], addresses, 3, 1, LENGTH));
    close(
        "gram",
        () -> f[0].gram(xs, 3, numbers),
        () -> each(9, i -> numbers[i] = k.dot(addresses[i / 3], addresses[i % 3], LENGTH)));
    exact(
        "isFinite",
        () -> {
          f[1].set(LENGTH - 1, Double.NaN);
          each(2, i -> numbers[i] = f[i].isFinite() ? 1 : 2);
        },
        () -> {
          f[1].set(LENGTH - 1, Double.NaN);
          each(2, i -> numbers[i] = i + 1);
        });
    return tests();
  }

  @TestFactory
  Stream<DynamicTest> codecsShouldWriteTheBytesOfOnePassOverTheVector() {
    CodecOps ops = CodecOps.host();
    for (Float32Vector error : new Float32Vector[] {f[1], null}) {
      String suffix = error == null ? "" : " with feedback";
      for (int bits : new int[] {1, 2, 4, 8}) {
        for (int every : new int[] {1, 3}) {
          exact(
              bits + " bits of every " + every + suffix,
              () ->
                  numbers[0] =
                      (double) ops.quantize(bits, every, every - 1, error, f[0], 0, LENGTH, a[2]),
              () ->
                  numbers[0] =
                      (double)
                          inParts(
                              3 * CodecOps.BLOCK,
                              (from, n, at) ->
                                  ops.quantize(
                                      bits, every, every - 1, error, f[0], from, n, a[2] + at)));
        }
      }
      TopK top = new TopK(1000, 30, TopK.Levels.MEANS);
      exact(
          "top-k" + suffix,
          () -> clearAfter(ops.sparsify(top, error, f[0], 0, LENGTH, a[2])),
          () ->
              clearAfter(
                  inParts(
                      top.section(),
                      (from, n, at) -> ops.sparsify(top, error, f[0], from, n, a[2] + at))));
    }
    for (int bits : new int[] {4, 8}) {
      BlockQuantizer grid = BlockQuantizer.of(bits);
      Runnable encodeInParts =
          () ->
              inParts(
                  CodecOps.BLOCK,
                  (from, n, at) -> ops.quantize(bits, 1, 0, f[1], f[0], from, n, a[2] + at));
      exact(
          "pack and unpack " + bits,
          () -> {
            grid.encode(a[1], a[0], LENGTH, a[2]);
            assertThat(grid.pack(a[0], LENGTH, a[3])).isTrue();
            grid.unpack(a[3], LENGTH, a[4]);
            grid.unpack(a[3], LENGTH, a[3]);
          },
          () -> {
            encodeInParts.run();
            copy(a[0], a[3], LENGTH);
            copy(a[0], a[4], LENGTH);
          });
      // Element i takes the random numbers of i, whichever piece it is in.
      exact(
          "quantize " + bits,
          () -> cpu.quantize(v[0], bits, 5),
          () -> inOnePiece(() -> cpu.quantize(v[0], bits, 5)));
    }
    for (int bits : new int[] {1, 2}) {
      BinQuantizer bins = BinQuantizer.of(bits);
      exact(
          "encode and decode " + bits,
          () -> {
            bins.encode(a[1], a[0], LENGTH, a[2]);
            bins.decode(f[2].segment().asSlice(0, bins.bytes(LENGTH)), a[3], LENGTH);
          },
          () -> {
            inParts(
                CodecOps.BLOCK,
                (from, n, at) -> ops.quantize(bits, 1, 0, f[1], f[0], from, n, a[2] + at));
            copy(a[0], a[3], LENGTH);
          });
    }
    exact(
        "low rank",
        () -> PowerIteration.product(a[1], a[2], 3, ROWS, WIDTH, a[0]),
        () -> inOnePiece(() -> PowerIteration.product(a[1], a[2], 3, ROWS, WIDTH, a[0])));
    return tests();
  }

  @Test
  void overlappingAndConfinedMemoryShouldBeCopiedByTheCaller() {
    try (var _ = ComputeThreads.use(3);
        Arena confined = Arena.ofConfined()) {
      float[] shifted = result(() -> cpu.copy(v[0], v[0].from(5)));
      assertThat(Arrays.mismatch(shifted, 5, LENGTH, start, 0, LENGTH - 5)).isEqualTo(-1);
      Float32Vector own = Float32Vector.wrap(confined.allocate(4L * LENGTH, 4));
      try (var _ = ComputeThreads.redirect((work, count, grain) -> fail("shared"))) {
        own.copyFrom(f[1]);
      }
      assertThat(own.segment().mismatch(f[1].segment())).isEqualTo(-1);
    }
  }

  @Test
  void aCallWithOperandsShouldAllocateNothing() {
    ThreadMXBean bean = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    // The first calls link the lambda and reserve working space. Vector kernels are left out,
    // because they allocate until the JIT has compiled them.
    for (int attempt = 0; attempt < 2000 && least > 0; attempt++) {
      try (var _ = ComputeThreads.use(2)) {
        long before = bean.getCurrentThreadAllocatedBytes();
        numbers[0] =
            KernelCall.over(100, 1, 7)
                .withFloat(2)
                .withObject(cpu)
                .sum(
                    this,
                    (test, p) -> {
                      p.scratch(1000);
                      p.add(p.size() * p.floatValue());
                    });
        least = bean.getCurrentThreadAllocatedBytes() - before;
      }
    }
    assertThat(numbers[0]).isEqualTo(200);
    assertThat(least).isZero();
  }
}
