package org.estafette.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.cache.CacheLock;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.estafette.platform.PlatformFiles;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** {@link PlatformFiles} under the rules of Windows. */
final class ForeignFilesTest {
  private final PlatformFiles files = Platform.WINDOWS_X86_64.files();
  @AutoClose private final ForeignDisk disk = ForeignDisk.windows();

  private Path write(String name) throws IOException {
    return Files.writeString(disk.getPath(name), name);
  }

  private static void map(Path file, Arena arena) throws IOException {
    try (FileChannel in = FileChannel.open(file)) {
      in.map(FileChannel.MapMode.READ_ONLY, 0, in.size(), arena);
    }
  }

  @Test
  void shouldReplaceAFileOnceItsReaderHasLeft() throws IOException {
    Path old = write("old");
    Arena reader = Arena.ofConfined();
    map(old, reader);
    disk.whenInUse(reader::close);
    files.replace(write("new"), old);
    assertThat(reader.scope().isAlive()).isFalse();
    assertThat(Files.readString(old)).isEqualTo("new");
  }

  @Test
  void shouldGiveUpOnAFileThatStaysOpen() throws IOException {
    Path file = write("open");
    try (FileChannel _ = FileChannel.open(file)) {
      assertThatThrownBy(() -> files.delete(file)).isInstanceOf(FileSystemException.class);
      files.deleteUnlessInUse(file);
      files.deleteUnlessInUse(disk.folder());
    }
    assertThat(Files.exists(file)).isTrue();
  }

  @Test
  void shouldDeleteAFileWhoseMappingIsGarbage() throws IOException {
    Path file = write("mapped");
    map(file, Arena.ofAuto());
    files.delete(file);
    assertThat(Files.exists(file)).isFalse();
  }

  @Test
  void shouldLinkOnTheSameDriveAndCopyToAnother() throws IOException {
    Path file = write("weights").toAbsolutePath();
    Path near = disk.getPath("near");
    Path far = disk.getPath("D:\\far");
    files.link(near, file.getFileName());
    files.link(far, file);
    assertThat(files.identity(near)).isEqualTo(files.identity(file));
    assertThat(files.identity(far)).isNotEqualTo(files.identity(file));
    assertThat(Files.readString(far)).isEqualTo("weights");
  }

  @Test
  void shouldLetOneHoldALock() throws IOException {
    Path file = Files.createFile(disk.getPath("lock"));
    try (Flock held = files.tryLock(file)) {
      assertThat(held).isNotNull();
      assertThat(files.tryLock(file)).isNull();
    }
    files.tryLock(file).close();
    Files.delete(file);
    assertThat(files.tryLock(file)).isNull();
  }

  @Test
  void theLockOfACacheEntryShouldEndWithoutAnError() throws IOException {
    Path entry = disk.getPath("entry");
    for (int i = 0; i < 2; i++) {
      try (CacheLock lock = CacheLock.take(entry, () -> {})) {
        assertThat(lock.isExclusive()).isTrue();
        write("entry");
      }
    }
  }
}
