package org.estafette.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KernelWarmUpTest {

  /** A kernel that overruns its operands would corrupt the memory of every command. */
  @ParameterizedTest
  @EnumSource
  void aRoundShouldStayWithinItsOperands(WeightFormat format) {
    int n = KernelWarmUp.N;
    try (RandomOperands operands = new RandomOperands()) {
      long all = operands.positive(7 * n);
      float[] before = floats(all, 7 * n);
      KernelWarmUp.step(all + 4L * n, all + 12L * n, all + 20L * n);
      KernelWarmUp.token(format, all + 4L * n, all + 12L * n, all + 20L * n);
      float[] after = floats(all, 7 * n);
      for (int i = 0; i < after.length; i++) {
        assertThat(i / n % 2 == 0 ? after[i] == before[i] : Float.isFinite(after[i]))
            .as("element %d is %s", i, after[i])
            .isTrue();
      }
    }
  }

  private static float[] floats(long address, int count) {
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = RawMemory.get(address + 4L * i);
    }
    return values;
  }

  @Test
  @Tag("nightly")
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void theRoundsShouldGetEveryKernelCompiledWithTheFlagsOfUsers() throws Exception {
    Path root = Path.of(System.getProperty("estafette.root"));
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + root.resolve("conf/jvm.options"),
                "@" + root.resolve("dev/launcher.options"),
                "-Xbatch",
                "-cp",
                System.getProperty("java.class.path"),
                KernelWarmUpTest.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String allocated = new String(child.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(child.waitFor()).isZero();
    // A kernel that is not compiled allocates an object for each vector, 10 kB or more.
    assertThat(Long.parseLong(allocated)).isLessThan(4096);
  }

  /** Prints the bytes that a round allocates after the warm-up. */
  public static void main(String[] args) {
    KernelWarmUp.Round both =
        (x, y, out) -> {
          KernelWarmUp.step(x, y, out);
          KernelWarmUp.token(WeightFormat.Q8_0, x, y, out);
        };
    for (int i = 0; i < KernelWarmUp.ROUNDS; i++) {
      both.run();
    }
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    both.run();
    System.out.println(threads.getCurrentThreadAllocatedBytes() - before);
  }
}
