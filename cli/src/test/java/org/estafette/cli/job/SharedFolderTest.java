package org.estafette.cli.job;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedFolderTest {
  private static final String MOUNTS =
      """
      /dev/sda / ext4 rw 0 0
      nas:/home /home nfs rw,vers=3,nolock 0 0
      nas:/fast /home/my\\040runs nfs4 rw,vers=4.2,nocto 0 0
      nas:/old /old nfs rw,vers=2 0 0
      mds@tcp:/s /old/scratch lustre rw,localflock 0 0
      bucket /bucket fuse.gcsfuse rw 0 0
      """;

  @ParameterizedTest
  @ValueSource(strings = {"/home/a", "/older/a", "/old/scratch/a"})
  void locksShouldNotMatter(String folder) {
    assertThatCode(() -> SharedFolder.check(folder, MOUNTS)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "/home/my runs/a, NFS with nocto",
    "/old, NFS with vers=2",
    "/bucket/a, fuse.gcsfuse"
  })
  void weakerPromisesShouldBeRefused(String folder, String why) {
    assertThatThrownBy(() -> SharedFolder.check(folder, MOUNTS)).hasMessageContaining(" on " + why);
  }
}
