package org.estafette.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.estafette.cli.SecretArgumentsTest.INVITATION;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.GivenInvitation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node may start before the file of {@code --join} is written. */
class JoinFileTest {
  @TempDir Path dir;

  @Test
  void everyBeginningOfAnInvitationIsAwaitedAndNotQuoted() throws IOException {
    for (int length = 0; length < INVITATION.length(); length++) {
      Path file = Files.writeString(dir.resolve("a"), INVITATION.substring(0, length));
      assertThat(new JoinFile(file).lack().orElseThrow()).doesNotContain("est1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {INVITATION, INVITATION + "mistyped", "127.0.0.1:25520"})
  void theWaitEndsWhenTheFileIsWritten(String content) throws Exception {
    Path written = Files.writeString(dir.resolve("written"), content);
    Path file = dir.resolve("later");
    JoinFile awaited =
        JoinTarget.file(null, Settings.NONE, Map.of(GivenInvitation.VARIABLE, "file:" + file))
            .orElseThrow();

    assertThat(awaited.await(Duration.ofMinutes(1), _ -> written.toFile().renameTo(file.toFile())))
        .isEmpty();
    assertThat(file).exists();
  }

  @Test
  void aNodeGivesUpAfterItsTimeout() {
    InProcessCli.Result result =
        InProcessCli.call(
            "node", "--join", "file:" + dir.resolve("never"), "--set", "cluster.timeout=1ms");

    assertThat(result.status()).isEqualTo(ExitStatus.JOIN.code());
    assertThat(result.err())
        .contains("never does not exist yet (expected an invitation", "cluster.timeout");
  }
}
