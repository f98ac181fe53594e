package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.estafette.cache.Cache;
import org.estafette.cache.UserCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CudaFolderTest {
  @TempDir Path dir;
  private final String before = System.getProperty(UserCache.PROGRAMS_PROPERTY);

  @AfterEach
  void restore() {
    System.getProperties().compute(UserCache.PROGRAMS_PROPERTY, (_, _) -> before);
  }

  private Path file(String name) throws IOException {
    Files.createDirectories(dir.resolve(name).getParent());
    return Files.write(dir.resolve(name), new byte[100]);
  }

  @Test
  void cacheShouldListAndRemoveOnlyOurKernelsAndLibraries() throws IOException {
    System.setProperty(UserCache.PROGRAMS_PROPERTY, dir.toString());
    List<Path> ours =
        List.of(
            file("cuda/driver-13000/nvrtc-13/sm_90/a.cubin"),
            file("cuda/cuda-redist-13.1-linux-x86_64/libcublas.so.13"));
    List<Path> others =
        List.of(
            file("cuda-12.4/libcudart.so.12"),
            file("cuda/onednn-3/libdnnl.so"),
            file("cuda/driver-13000/mine/a.cubin"));
    Cache cache = new Cache(dir, OptionalLong.empty(), Cache.Disk.REAL);
    assertThat(cache.list())
        .extracting(Cache.Listed::about)
        .containsExactlyInAnyOrder(
            "CUDA kernels for driver 13000", "cuda-redist-13.1-linux-x86_64");
    cache.clean(_ -> true, _ -> {});
    assertThat(ours).noneMatch(Files::exists);
    assertThat(others).allMatch(Files::exists);
  }
}
