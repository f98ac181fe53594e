package org.estafette.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(OS.WINDOWS)
final class PrivateCacheTest {
  @TempDir Path dir;

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static void use(Path folder) throws IOException {
    Cache cache = new Cache(folder, OptionalLong.of(1000), Cache.Disk.REAL);
    CacheEntry entry = new CacheEntry(CacheKind.FETCHED, cache.fetched().resolve("a".repeat(64)));
    cache.reserve(List.of(new Cache.Claim(entry, 1, "")), _ -> {}).run();
  }

  @Test
  void aNewCacheShouldBeClosed() throws IOException {
    use(dir.resolve("new"));
    assertThat(mode(dir.resolve("new"))).isEqualTo("rwx------");
  }

  @ParameterizedTest
  @CsvSource({"estafette, rwx------", "scratch, rwxr-xr-x"})
  void anOpenCacheShouldBeClosedButNotAFolderThatMayHaveOtherUses(String name, String after)
      throws IOException {
    Path folder = dir.resolve(name);
    List<Path> parts = List.of(folder.resolve("files"), folder.resolve("bases"));
    for (Path each : List.of(folder, parts.getFirst(), parts.getLast())) {
      Files.setPosixFilePermissions(
          Files.createDirectory(each), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    use(folder);
    assertThat(mode(folder)).isEqualTo(after);
    for (Path part : parts) {
      assertThat(mode(part)).isEqualTo("rwx------");
    }
  }
}
