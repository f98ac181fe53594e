package org.estafette.kernel;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProfilerSignalsTest {
  /** With which Flight Recorder stops a thread; the JVM's handler ignores other senders. */
  private static final int SIGUSR2 = 12;

  /** Without {@link ProfilerSignals}, the C library finds its heap damaged and aborts the JVM. */
  @ParameterizedTest
  @ValueSource(ints = {64, 300})
  void aProductShouldSurviveTheSignalsOfAProfiler(int k) throws Throwable {
    Gemm gemm = GemmProviders.get();
    assumeTrue(gemm.name().equals(GemmOneDnn.NAME), "needs oneDNN");
    long self = (long) libc("pthread_self", FunctionDescriptor.of(JAVA_LONG)).invokeExact();
    MethodHandle kill = libc("pthread_kill", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_INT));
    IntSupplier signal =
        MethodHandleProxies.asInterfaceInstance(
            IntSupplier.class, MethodHandles.insertArguments(kill, 0, self, SIGUSR2));
    try (Arena arena = Arena.ofConfined();
        ExecutorService profiler = Executors.newSingleThreadExecutor()) {
      long a = Numbers.random(arena, new Random(1), 64 * k);
      long c = arena.allocate(4L * 64 * 64, 64).address();
      gemm.sgemm(false, false, 64, 64, k, 1f, a, k, a, 64, 0f, c, 64);
      float[] undisturbed = Numbers.read(c, 64 * 64);
      Future<?> signals =
          profiler.submit(() -> {
            for (int i = 0; i < 1000; i++) {
              assertThat(signal.getAsInt()).isZero();
              LockSupport.parkNanos(50_000);
            }
          });
      while (!signals.isDone()) {
        gemm.sgemm(false, false, 64, 64, k, 1f, a, k, a, 64, 0f, c, 64);
      }
      signals.get();
      assertThat(Numbers.read(c, 64 * 64)).isEqualTo(undisturbed);
    }
  }

  private static MethodHandle libc(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }
}
