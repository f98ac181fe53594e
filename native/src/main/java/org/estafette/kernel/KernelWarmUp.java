package org.estafette.kernel;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Has the JIT compile a decoder's kernels in the background, while a command reads its model and
 * data. Until a kernel is compiled it is a hundred times slower, and on operands of full size it
 * competes with the compiler for all cores. Small operands get it compiled at little cost.
 */
public final class KernelWarmUp implements AutoCloseable {
  /** Enough calls for the thresholds in conf/jvm.options and dev/launcher.options. */
  static final int ROUNDS = 300;

  /** Leaves the core to the compiler between two rounds. */
  private static final long PAUSE_NANOS = 3_000_000;

  private static final int ROWS = 4;
  private static final int WIDTH = 256;

  /** The floats of each operand. */
  static final int N = ROWS * WIDTH;

  private static final int KEYS = N / AttentionKernels.BLOCK;
  private static final int HEAD = 64;

  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private final Thread thread;
  private volatile boolean closed;

  private KernelWarmUp(Round round) {
    thread = Thread.ofPlatform().daemon().name("estafette-warm-up").unstarted(() -> repeat(round));
    // With one core there is no idle time to use.
    if (Runtime.getRuntime().availableProcessors() > 1 && !STARTED.getAndSet(true)) {
      thread.start();
    }
  }

  public static KernelWarmUp ofTraining() {
    return new KernelWarmUp(KernelWarmUp::step);
  }

  public static KernelWarmUp ofGeneration(WeightFormat format) {
    return new KernelWarmUp((x, y, out) -> token(format, x, y, out));
  }

  /** Calls each kernel once. */
  @FunctionalInterface
  interface Round {
    /** Each address is that of {@link #N} floats, which may be overwritten. */
    void run(long x, long y, long out);

    /** The same on new operands, so that no value grows or becomes subnormal. */
    default void run() {
      try (RandomOperands operands = new RandomOperands()) {
        run(operands.floats(N), operands.positive(N), operands.scratch(N));
      }
    }
  }

  private void repeat(Round round) {
    if (VectorModule.refusal().isEmpty()) {
      for (int i = 0; i < ROUNDS && !closed; i++) {
        round.run();
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private static void forward(WeightFormat format, long x, long y, long out) {
    DecoderKernels decoder = DecoderKernels.best();
    decoder.rmsNorm(out, y, x, y, ROWS, WIDTH, 1e-5f);
    decoder.residualRmsNorm(x, out, y, x, y, y, ROWS, WIDTH, 1e-5f);
    decoder.rotate(out, y, ROWS, WIDTH, false);
    decoder.swiGlu(out, x, ROWS / 2, WIDTH);
    AttentionKernels.best().softmax(out, KEYS, 0, KEYS, 1);
    OuterKernels.best().scale(out, N, 1);
    OuterKernels.best().fill(out, N, 0);
    WeightKernels.widen(format, out, out + 2 * N, N / 2);
    if (WeightKernels.VECTORIZED) {
      WeightKernelsVector.dotPair(y, WIDTH, out, 0, out + 2 * N);
      WeightKernelsVector.sumLanes(out + 2 * N, 2, 4, out, 4);
    }
  }

  static void step(long x, long y, long out) {
    forward(WeightFormat.BFLOAT16, x, y, out);
    RowKernels rows = RowKernels.best();
    long targets = out; // Zeros.
    rows.crossEntropy(x, targets, ROWS, WIDTH);
    rows.crossEntropyBackward(x, targets, ROWS, WIDTH, 1);
    DecoderKernels.best().swiGluBackward(x, y, ROWS / 2, WIDTH);
    DecoderKernels.best().rmsNormBackward(out, out, x, y, y, y, ROWS, WIDTH, true);
    AttentionKernels.best().softmaxBackward(x, y, KEYS, 1);
    rows.adamWStep(x, out, y, x, N, 0.9f, 0.95f, 1e-8f, 1, 0.1f, 1, 1);
    OuterKernels flat = OuterKernels.best();
    flat.axpy(out, x, N, 1);
    flat.difference(out, x, y, N);
    var _ = flat.dot(x, y, N);
    var _ = flat.isFinite(x, N);
  }

  static void token(WeightFormat format, long x, long y, long out) {
    forward(format, x, y, out);
    long arranged = WeightKernels.arrange(format, y, WIDTH, x + 4L * WIDTH);
    WeightKernels.dotRows(format, out, ROWS, WIDTH, arranged, x);
    RowKernels rows = RowKernels.best();
    rows.multiplyRow(out, x, y, HEAD, HEAD, N / HEAD, true);
    rows.multiplyRow(out, x, y, HEAD, N / HEAD, HEAD, false);
    // A text has any length, and the end of a row has a kernel of its own.
    for (int seen = HEAD; seen < HEAD + 16; seen++) {
      rows.causalSoftmax(x, seen, 1, seen, seen, 1);
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
