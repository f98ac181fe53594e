package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.concurrent.FutureTask;
import org.estafette.device.ComputePrecision;
import org.estafette.device.DeviceMemoryException;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

class ThreadStreamTest {
  private static final long MIB = 1 << 20;

  @Test
  void workingSpaceShouldGrowForALargeOperationAndAllBeGivenBack() {
    assumeTrue(Emulation.possible(), "skipped: GPU kernels are emulated with g++");
    Emulation emulation = new Emulation(1 << 30, 0);
    GpuContext gpu = new GpuContext(emulation.runtime, 0, ComputePrecision.FLOAT32);
    ThreadStream stream = gpu.threadStream();
    assertThat(emulation.used()).isEqualTo(64 * MIB);
    long first = stream.scratch(32 * MIB);
    assertThat(stream.scratch(8)).isEqualTo(first);
    assertThat(emulation.used()).isEqualTo(64 * MIB);
    stream.scratch(32 * MIB + 8);
    assertThat(emulation.used()).isEqualTo(128 * MIB);
    stream.scratch(100 * MIB);
    assertThat(emulation.used()).isEqualTo(192 * MIB);
    assertThatThrownBy(() -> stream.scratch(800 * MIB))
        .isInstanceOf(DeviceMemoryException.class)
        .hasMessageContaining("cuda:0: working space of a large operation needs 1,073,741,824 ");
    assertThat(stream.scratch(8)).as("as before it was tried").isEqualTo(first);
    gpu.close();
    assertThat(emulation.used()).isZero();
  }

  /** A worker that was killed is replaced in its process, and must fit where it did. */
  @Test
  void aNewThreadShouldReuseTheMemoryOfATerminatedOne() throws Exception {
    assumeTrue(Emulation.possible(), "skipped: GPU kernels are emulated with g++");
    Emulation emulation = new Emulation(384 << 20, 0);
    GpuContext gpu = new GpuContext(emulation.runtime, 0, ComputePrecision.FLOAT32);
    long most = (384 - 256 - 64) * MIB / 4;
    for (int incarnation = 0; incarnation < 3; incarnation++) {
      FutureTask<Long> held =
          new FutureTask<>(() -> {
            try (CudaArena arena = gpu.allocate("a worker", most)) {
              return arena.all().length();
            }
          });
      Thread worker = new Thread(held);
      worker.start();
      assertThat(held.get()).isEqualTo(most);
      worker.join();
    }
    gpu.close();
    assertThat(emulation.used()).isZero();
  }

  @Test
  void nothingShouldLeakIfCublasFailsToStart() {
    assumeTrue(Emulation.possible(), "skipped: GPU kernels are emulated with g++");
    Emulation emulation = new Emulation(1 << 30, 0);
    CudaRuntime runtime = emulation.runtime;
    CudaBlas refusing =
        new EmulatedBlas((EmulatedDriver) runtime.driver()) {
          @Override
          public synchronized long create(long stream, long workspace, long bytes) {
            throw new CudaException("cublasCreate", 3, "allocation failed", "starting cuBLAS");
          }
        };
    GpuContext gpu =
        new GpuContext(
            new CudaRuntime(
                runtime.driver(),
                runtime.compiler(),
                refusing,
                runtime.load(),
                new PinnedVectors(runtime.driver())),
            0,
            ComputePrecision.FLOAT32);
    assertThatThrownBy(gpu::threadStream).isInstanceOf(CudaException.class);
    assertThat(emulation.used()).isZero();
    gpu.close();
  }

  @Test
  void compressionShouldFallBackToTheCpuIfTheGpuIsFull() {
    assumeTrue(Emulation.possible(), "skipped: GPU kernels are emulated with g++");
    Emulation emulation = new Emulation(260 << 20, 0);
    Float32Vector x = Float32Vector.allocate(3);
    Float32Vector bytes = Float32Vector.allocate(3);
    x.set(1, 2);
    x.set(2, 10);
    try (CudaDevice gpu = new CudaDevice(emulation.runtime, 0, ComputePrecision.FLOAT32)) {
      assertThat(gpu.codecs().quantize(1, 1, 0, null, x, 0, 3, bytes.address())).isEqualTo(9);
      assertThat(emulation.used()).isZero();
    }
    assertThat(new double[] {bytes.get(0), bytes.get(1)})
        .as("the two means")
        .containsExactly(1, 10);
  }
}
