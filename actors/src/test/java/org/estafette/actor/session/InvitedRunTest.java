package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.record.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the servers of a run with invitations take from its folder. */
final class InvitedRunTest {
  private static final RunConfig CONFIG =
      ConfigReader.read(
          null,
          Map.of("gateway.enabled", "true", "gateway.port", "0", "gateway.bind-host", "127.0.0.1"));

  @TempDir Path dir;

  @Test
  void shouldUseItsAddressAndKeysWithoutRecordingThem() throws IOException {
    RunFolder folder = RunFolder.createAt(dir);
    InvitedRun.prepare(CONFIG, folder);
    RunConfig server = InvitedRun.at(CONFIG, folder, "10.1.2.3");
    RunConfig changed = server.with(ConfigReader.set(Map.of("tokens", "1000")));
    assertThat(changed.network().channel().host()).isEqualTo("10.1.2.3");
    assertThat(changed.network().security().keys())
        .isEqualTo(dir.resolve("gateway/keys").toString());
    assertThat(ConfigWriter.render(changed) + ConfigWriter.renderForNodes(changed))
        .doesNotContain("10.1.2.3", dir.toString());
  }

  @Test
  void shouldAddTheAddressOfAServerThatTakesOver() throws IOException {
    RunFolder folder = RunFolder.createAt(dir);
    InvitedRun run = InvitedRun.prepare(CONFIG, folder).orElseThrow();
    Invitation first = Objects.requireNonNull(run.invitation());
    RunConfig standby = InvitedRun.at(CONFIG, folder, "10.1.2.3");
    Invitation moved = InvitedRun.moveHere(standby, folder).orElseThrow();
    assertThat(moved.secret()).isEqualTo(first.secret());
    assertThat(moved.addresses())
        .containsExactly(
            GatewayAddress.of("10.1.2.3", run.plan().port()), first.addresses().getFirst());
    assertThat(InvitationFile.read(InvitationFile.in(dir))).contains(moved);
    assertThat(InvitedRun.moveHere(standby, folder)).isEmpty();
  }
}
