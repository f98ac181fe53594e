package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.estafette.device.DeviceLostException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the bindings with a fake library that has the same functions and is compiled with g++. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "builds the fake library for Linux")
class BindingTest {
  @TempDir static Path folder;
  private static CudaDriver driver;
  private static CudaBlas blas;
  private static GpuLoad load;
  private static MethodHandle lastCall;

  @BeforeAll
  static void open() throws Exception {
    Path source = folder.resolve("fake.cpp");
    try (InputStream in = BindingTest.class.getResourceAsStream("fake.cpp")) {
      Files.write(source, in.readAllBytes());
    }
    Path library = folder.resolve("libfake.so");
    try {
      Process p =
          new ProcessBuilder(
                  "g++", "-std=c++17", "-O1", "-fPIC", "-shared", "-o", library + "", source + "")
              .redirectErrorStream(true)
              .start();
      String output = new String(p.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(p.waitFor()).as(output).isZero();
    } catch (IOException e) {
      abort("skipped: g++ is needed to compile the fake library");
    }
    CudaLibraries.Found found = new CudaLibraries.Found(library.toString(), "the fake", "");
    driver = CudaDriverLibrary.open(found);
    blas = CudaBlasLibrary.open(found);
    load = Nvml.open(found);
    lastCall =
        Linker.nativeLinker()
            .downcallHandle(
                SymbolLookup.libraryLookup(library, Arena.global()).findOrThrow("fake_said"),
                FunctionDescriptor.of(ValueLayout.ADDRESS));
  }

  private static String lastCall() throws Throwable {
    return ((MemorySegment) lastCall.invokeExact()).reinterpret(4096).getString(0);
  }

  @Test
  void gpusShouldBeDescribed() {
    assertThat(driver.version()).isEqualTo(13020);
    assertThat(load.driverVersion()).isEqualTo("580.65.06");
    assertThat(driver.devices()).isEqualTo(2);
    assertThat(driver.deviceName(1)).isEqualTo("fake GPU 101");
    assertThat(driver.attribute(CudaDriver.MAJOR, 1)).isEqualTo(75_101);
    assertThat(driver.totalMemory(1)).isEqualTo((80L << 30) | 101);
    assertThat(driver.freeMemory()).isEqualTo(111_222_333_444L);
  }

  @Test
  void theLoadShouldBeThatOfTheGpuWithItsUuid() {
    assertThat(driver.uuid(0)).isEqualTo("GPU-646e7882-8c96-a0aa-b4be-c8d2dce6f0fa");
    assertThat(driver.uuid(1)).startsWith("GPU-656f79");
    assertThat(load.busy(driver.uuid(0))).isEqualTo(0.93);
    assertThat(load.busy(driver.uuid(0))).as("again").isEqualTo(0.93);
    assertThat(load.busy(driver.uuid(1))).as("of a part").isNaN();
    assertThat(load.busy("GPU-none")).isNaN();
    assertThat(Nvml.open(new CudaLibraries.Found("libnone.so.1", "none", "")).busy("GPU-6"))
        .as("without the library")
        .isNaN();
  }

  @Test
  void contextsAndModulesShouldBePassed() throws Throwable {
    long context = driver.retainContext(1);
    assertThat(context).isEqualTo(0x700000000L + 101);
    driver.makeCurrent(context);
    assertThat(lastCall()).isEqualTo("current 0x700000065");
    long module = driver.loadModule("an image".getBytes(StandardCharsets.US_ASCII), "x.cu");
    assertThat(lastCall()).isEqualTo("load an image");
    assertThat(driver.function(module, "abc")).isEqualTo(module + 3);
    assertThat(driver.function(module, "missing")).isZero();
    driver.unloadModule(module);
    assertThat(lastCall()).isEqualTo("unload 0x5500000000");
    driver.allowShared(0x1234, 100_000, "abc");
    assertThat(lastCall()).isEqualTo("function 0x1234 attribute 8 = 100000");
  }

  @Test
  void launchShouldPassGridBlockStreamAndParameters() throws Throwable {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment parameters = arena.allocate(64, 16);
      parameters.set(JAVA_LONG, 0, 0x1122334455667788L);
      parameters.set(JAVA_INT, 8, 0x0a0b0c0d);
      driver.launch(0xf00d, 3, 4, 5, 128, 777, 0xbeef, parameters, 12, "kernel");
      assertThat(lastCall())
          .isEqualTo(
              "launch 0xf00d 3,4,5 x 128,1,1 shared 777 stream 0xbeef none extra 1 2 0:"
                  + " 88 77 66 55 44 33 22 11 0d 0c 0b 0a");
      assertThatThrownBy(() -> driver.launch(1, 7777, 1, 1, 32, 0, 0, parameters, 0, "adamw_step"))
          .isInstanceOf(DeviceLostException.class)
          .hasMessage(
              "cuLaunchKernel: error 719, CUDA_ERROR_LAUNCH_FAILED (unspecified launch failure),"
                  + " while launching adamw_step with 7777×1×1 blocks of 32 threads and 0 bytes of"
                  + " shared memory; this process can no longer use any GPU: restart it");
    }
  }

  @Test
  void memoryShouldBeAllocatedFilledAndCopied() throws Throwable {
    long a = driver.allocate(64, "test");
    long b = driver.allocate(64, "test");
    long host = driver.allocateHost(64);
    MemorySegment h = MemorySegment.ofAddress(host).reinterpret(64);
    driver.fill(a, 0x3f800000, 16, 0xabc);
    assertThat(lastCall()).isEqualTo("fill 16 0xabc");
    driver.copyOnDevice(b, a, 64, 0xabc);
    assertThat(lastCall()).isEqualTo("on device 64 0xabc");
    driver.copyToHost(host, b, 64, 0xabc);
    assertThat(lastCall()).isEqualTo("to host 64 0xabc");
    assertThat(h.get(JAVA_FLOAT, 60)).isEqualTo(1f);
    h.set(JAVA_FLOAT, 0, 5f);
    driver.copyToDevice(a, host, 4, 0xabc);
    assertThat(lastCall()).isEqualTo("to device 4 0xabc");
    driver.copyToHost(host + 8, a, 4, 0xabc);
    assertThat(h.get(JAVA_FLOAT, 8)).isEqualTo(5f);
    driver.registerHost(0x10000, 123_456_789_012L);
    assertThat(lastCall()).isEqualTo("register 0x10000 123456789012 1");
    driver.unregisterHost(0x10000);
    assertThat(lastCall()).isEqualTo("unregister 0x10000");
    driver.free(a);
    driver.free(b);
    driver.freeHost(host);
    assertThatThrownBy(() -> driver.allocate(1L << 41, "too much"))
        .isInstanceOf(CudaException.class)
        .hasMessageContaining("cuMemAlloc: error 2")
        .hasMessageContaining("while allocating 2199023255552 bytes for too much");
  }

  @Test
  void streamsAndEventsShouldBePassed() throws Throwable {
    long stream = driver.createStream();
    assertThat(stream).isEqualTo(0x990000001L);
    long event = driver.createEvent();
    assertThat(event).isEqualTo(0x880000002L);
    driver.record(event, stream);
    assertThat(lastCall()).isEqualTo("record 0x880000002 in 0x990000001");
    driver.waitFor(stream, event);
    assertThat(lastCall()).isEqualTo("0x990000001 waits for 0x880000002 0");
    driver.synchronizeEvent(event);
    assertThat(lastCall()).isEqualTo("wait for event 0x880000002");
    assertThat(driver.reached(event)).isFalse();
    assertThat(lastCall()).isEqualTo("ask for event 0x880000002");
    assertThat(driver.reached(event)).isTrue();
    driver.synchronize(stream);
    assertThat(lastCall()).isEqualTo("wait for 0x990000001");
    driver.destroyEvent(event);
    assertThat(lastCall()).isEqualTo("end event 0x880000002");
    driver.destroyStream(stream);
    assertThat(lastCall()).isEqualTo("end stream 0x990000001");
  }

  @Test
  void cublasShouldGetAStreamAndThenAWorkspace() throws Throwable {
    long handle = blas.create(0x77, 0x1100000000L, 5_000_000_000L);
    assertThat(lastCall())
        .isEqualTo("cublas 0x3300000000 stream 0x77 works in 5000000000 at 0x1100000000");
    blas.destroy(handle);
    assertThat(blas.description()).isEqualTo("cuBLAS 13.12.11 at the fake");
    assertThatThrownBy(() ->
            blas.multiply(
                1,
                false,
                false,
                1,
                1,
                1,
                8,
                1,
                8,
                1,
                CudaBlas.Type.FLOAT32,
                0,
                8,
                1,
                CudaBlas.Type.FLOAT32))
        .isInstanceOf(CudaException.class)
        .hasMessage(
            "cublasGemmEx: error 7, CUBLAS_STATUS_INVALID_VALUE, while multiplying m=1 n=1 k=1"
                + " transA=false transB=false of FLOAT32 into FLOAT32");
  }

  /** cuBLAS is column-major, the interface row-major. */
  @Test
  void productsShouldBeRowMajor() {
    long handle = blas.create(0, 256, 256);
    Random random = new Random(5);
    int m = 5;
    int n = 3;
    int k = 4;
    for (int form = 0; form < 32; form++) {
      boolean transA = (form & 1) != 0;
      boolean transB = (form & 2) != 0;
      float beta = (form & 4) != 0 ? 1 : 0;
      CudaBlas.Type in = (form & 8) != 0 ? CudaBlas.Type.BFLOAT16 : CudaBlas.Type.FLOAT32;
      CudaBlas.Type out = (form & 16) != 0 ? CudaBlas.Type.BFLOAT16 : CudaBlas.Type.FLOAT32;
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment a = numbers(arena, m * k, in, random);
        MemorySegment b = numbers(arena, k * n, in, random);
        MemorySegment c = numbers(arena, m * n, out, random);
        double[] want = new double[m * n];
        for (int i = 0; i < m; i++) {
          for (int j = 0; j < n; j++) {
            want[i * n + j] = beta * get(c, i * n + j, out);
            for (int l = 0; l < k; l++) {
              want[i * n + j] +=
                  get(a, transA ? l * m + i : i * k + l, in)
                      * get(b, transB ? j * k + l : l * n + j, in);
            }
          }
        }
        blas.multiply(
            handle,
            transA,
            transB,
            m,
            n,
            k,
            a.address(),
            transA ? m : k,
            b.address(),
            transB ? k : n,
            in,
            beta,
            c.address(),
            n,
            out);
        for (int i = 0; i < m * n; i++) {
          assertThat(get(c, i, out)).as("form %d [%d]", form, i).isEqualTo(want[i]);
        }
      }
    }
  }

  /** Small integers, so that all sums are exact in all types. */
  private static MemorySegment numbers(Arena arena, int count, CudaBlas.Type type, Random random) {
    MemorySegment s = arena.allocate(4L * count, 16);
    for (int i = 0; i < count; i++) {
      float value = random.nextInt(9) - 4;
      if (type == CudaBlas.Type.FLOAT32) {
        s.setAtIndex(JAVA_FLOAT, i, value);
      } else {
        s.setAtIndex(JAVA_SHORT, i, (short) (Float.floatToRawIntBits(value) >>> 16));
      }
    }
    return s;
  }

  private static double get(MemorySegment s, int i, CudaBlas.Type type) {
    return type == CudaBlas.Type.FLOAT32
        ? s.getAtIndex(JAVA_FLOAT, i)
        : Float.intBitsToFloat(s.getAtIndex(JAVA_SHORT, i) << 16);
  }
}
