package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.Test;

final class SharedFileTest {
  private static SharedFile created(Path folder) throws IOException {
    SharedFile file = new SharedFile(Platform.WINDOWS_X86_64, folder);
    file.create().close();
    return file;
  }

  @Test
  void shouldStayOnWindowsUntilItIsUnmappedOrFoundLeftOver() throws IOException {
    // Jimfs cannot create a file with an access control list.
    Configuration windows =
        Configuration.windows().toBuilder().setAttributeViews("basic", "owner", "posix").build();
    try (FileSystem files = Jimfs.newFileSystem(windows)) {
      Path folder = Files.createDirectory(files.getPath("C:\\Temp"));
      Path foreign = Files.createFile(folder.resolve("notes"));
      SharedFile crashed = created(folder);
      SharedFile young = created(folder);
      Files.setLastModifiedTime(foreign, FileTime.fromMillis(0));
      Files.setLastModifiedTime(crashed.path(), FileTime.fromMillis(0));

      SharedFile own = created(folder);
      own.unlink();
      assertThat(Files.exists(own.path())).isTrue();
      own.delete();
      try (var left = Files.list(folder)) {
        assertThat(left).containsExactlyInAnyOrder(foreign, young.path());
      }
    }
  }
}
