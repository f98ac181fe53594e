package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What docs/security.md says of tensors in shared memory. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class DirectoryPermissionsTest {
  @Test
  void otherUsersShouldNotReachTheFilesOfADriver() throws Exception {
    try (TestNode node = TestNode.open(TestNode.config())) {
      assertThat(Files.getPosixFilePermissions(node.directory()))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }
  }
}
