package org.estafette.training.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.format.ForeignDisk;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys on the disks of Windows and macOS, where others may read a new file. */
final class ForeignKeysTest {
  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void keysShouldBeWrittenAndReplacedForTheirOwnerOnly(ForeignDisk disk) throws IOException {
    Path keys = Files.createDirectory(disk.folder().resolve("keys"));
    KeyFolderGenerator.create(keys, List.of("alpha.example"), 90, false);
    byte[] first = KeyFolder.open(keys).channelKey();
    KeyFolderGenerator.create(keys, List.of("alpha.example"), 90, true);
    SecretFiles.replace(keys.resolve("secret"), "one");
    SecretFiles.replace(keys.resolve("secret"), "two");

    assertThat(KeyFolder.open(keys).channelKey()).isNotEqualTo(first);
    assertThat(Files.readString(keys.resolve("secret"))).isEqualTo("two");
    try (Stream<Path> all = Files.walk(keys)) {
      assertThat(all.map(SecretFilePermissions::warning).toList()).containsOnlyNulls();
    }
  }

  @ParameterizedTest
  @MethodSource("org.estafette.format.ForeignDisk#both")
  void theWarningShouldGiveThePlatformsRemedy(ForeignDisk disk) throws IOException {
    Path file = Files.writeString(disk.folder().resolve("password"), "secret");
    assertThat(SecretFilePermissions.warning(file))
        .contains(
            disk.getSeparator().equals("/")
                ? List.of("chmod 600 /work/password")
                : List.of("is open to " + ForeignDisk.EVERYBODY, "icacls \"C:\\work\\password\""));
  }
}
