package org.estafette.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.estafette.kernel.GemmProviders;
import org.estafette.kernel.TileGemm;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StreamedMatrixTest {
  private static final Device DEVICE = Devices.open("cpu");
  private static final int COLUMNS = 64;
  private static final int ROOM = 4096;

  @TempDir Path folder;

  private static Float32Vector values(long count) {
    Random random = new Random(count);
    Float32Vector values = Float32Vector.allocate(count);
    for (long i = 0; i < count; i++) {
      values.set(i, random.nextFloat() - 0.5);
    }
    return values;
  }

  private static StoredMatrix inMemory(int rows, WeightFormat format) {
    Float32Vector values = values((long) rows * COLUMNS);
    MemorySegment bytes = Arena.ofAuto().allocate(format.bytes(values.length()));
    WeightKernels.store(format, values.address(), bytes.address(), rows * COLUMNS);
    Reference.reachabilityFence(values);
    return new StoredMatrix(bytes, rows, COLUMNS, format);
  }

  private StoredMatrix mapped(StoredMatrix matrix, Arena arena) throws IOException {
    Path file = folder.resolve("weights");
    Files.write(file, matrix.bytes().toArray(ValueLayout.JAVA_BYTE));
    try (FileChannel in = FileChannel.open(file)) {
      MemorySegment bytes = in.map(FileChannel.MapMode.READ_ONLY, 0, in.size(), arena);
      return new StoredMatrix(bytes, matrix.rows(), COLUMNS, matrix.format());
    }
  }

  /** The results of all operations, one after another. */
  private static float[] results(FrozenMatrix matrix) {
    try (DeviceArena in = DEVICE.allocate("inputs", ROOM);
        DeviceArena out = DEVICE.allocate("results", 9 * ROOM)) {
      DEVICE.upload(values(ROOM), in.all());
      DEVICE.fill(out.all(), 1);
      for (int i = 0; i < 8; i++) {
        DeviceVector to = out.all().slice((long) i * ROOM, ROOM);
        matrix.multiply((i & 1) == 0, (i & 2) == 0 ? 1 : 5, in.all(), (i & 4) == 0, to);
      }
      int[] indices = new Random(1).ints(21, 0, matrix.rows()).toArray();
      DEVICE.upload(indices, 0, indices.length, in.all());
      matrix.lookup(out.all().slice(8 * ROOM, ROOM), in.all(), indices.length);
      float[] results = new float[9 * ROOM];
      DEVICE.download(out.all(), results, results.length);
      return results;
    }
  }

  @ParameterizedTest
  @EnumSource
  void aStreamedMatrixShouldGiveTheResultsOfAFrozenOne(WeightFormat format) throws IOException {
    try (Arena arena = Arena.ofShared()) {
      // Weights that are not in a file must survive.
      List<StoredMatrix> parts =
          List.of(mapped(inMemory(70, format), arena), inMemory(33, WeightFormat.BFLOAT16));
      float[] expected = results(DEVICE.freeze(parts));
      TileGemm gemm = TileGemm.of(GemmProviders.get());
      assertThat(results(new CpuStreamedMatrix(gemm, parts, 1000)))
          .containsExactly(expected, within(1e-5f));
      assertThat(results(new StreamedMatrix(DEVICE, parts))).isEqualTo(expected);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aStreamedMatrixShouldLeaveNoPagesInTheProcess() throws IOException {
    try (Arena arena = Arena.ofShared();
        DeviceArena zeros = DEVICE.allocate("inputs", COLUMNS);
        DeviceArena out = DEVICE.allocate("results", ROOM)) {
      List<StoredMatrix> parts = List.of(mapped(inMemory(800, WeightFormat.FLOAT32), arena));
      for (FrozenMatrix matrix : List.of(DEVICE.stream(parts), new StreamedMatrix(DEVICE, parts))) {
        results(DEVICE.freeze(parts));
        assertThat(residentKibibytes()).isEqualTo(200);
        matrix.multiply(true, 1, zeros.all(), false, out.all());
        assertThat(residentKibibytes()).isZero();
        matrix.lookup(out.all(), zeros.all(), 20);
        assertThat(residentKibibytes()).isZero();
      }
    }
  }

  private int residentKibibytes() throws IOException {
    String file = folder.resolve("weights").toRealPath().toString();
    return Files.readAllLines(Path.of("/proc/self/smaps")).stream()
        .dropWhile(line -> !line.endsWith(file))
        .filter(line -> line.startsWith("Rss:"))
        .map(line -> Integer.parseInt(line.replaceAll("\\D", "")))
        .findFirst()
        .orElseThrow();
  }
}
