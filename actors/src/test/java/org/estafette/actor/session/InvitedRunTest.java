package org.estafette.actor.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.record.RunFolder;
import org.estafette.training.security.KeyFolder;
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
    RunConfig server = RunSecrets.prepare(InvitedRun.at(CONFIG, "10.1.2.3"), folder);
    RunConfig changed = server.with(ConfigReader.set(Map.of("tokens", "1000")));
    assertThat(changed.network().channel().host()).isEqualTo("10.1.2.3");
    assertThat(changed.network().security().keys())
        .isEqualTo(dir.resolve("gateway/keys").toString());
    assertThat(ConfigWriter.render(changed) + ConfigWriter.renderForNodes(changed))
        .doesNotContain("10.1.2.3", dir.toString());
  }

  @Test
  void anInvitationShouldNeverGainRights() throws IOException {
    RunFolder folder = RunFolder.createAt(dir);
    RunConfig members = CONFIG.with(ConfigReader.set(Map.of("gateway.members", "true")));
    Invitation first = invitation(CONFIG, folder);
    Invitation second = invitation(members, folder);

    Invitations all = Invitations.ofRun(dir).orElseThrow();
    assertThat(all.valid(first.id())).isTrue();
    assertThat(all.grantsMembership(first.id())).isFalse();
    assertThat(all.grantsMembership(second.id())).isTrue();
    assertThat(invitation(members, folder)).isEqualTo(second);
  }

  private static Invitation invitation(RunConfig config, RunFolder folder) throws IOException {
    return Objects.requireNonNull(InvitedRun.prepare(config, folder).orElseThrow().invitation());
  }

  @Test
  void aRunThatHadOnlyKeysShouldBeAbleToInviteLater() throws IOException {
    RunFolder folder = RunFolder.createAt(dir);
    RunConfig plain = ConfigReader.read(null, Map.of());
    assertThat(InvitedRun.prepare(plain, folder)).isEmpty();
    RunConfig first = RunSecrets.prepare(plain, folder);
    String token = Files.readString(Path.of(first.network().management().passwordFile()));
    String key = KeyFolder.of(first.network().security()).orElseThrow().channelFingerprint();
    assertThat(Invitations.ofRun(dir)).isEmpty();

    RunConfig later =
        RunSecrets.prepare(InvitedRun.prepare(CONFIG, folder).orElseThrow().config(), folder);
    assertThat(KeyFolder.of(later.network().security()).orElseThrow().channelFingerprint())
        .isEqualTo(key);
    assertThat(Path.of(later.network().management().passwordFile())).hasContent(token);
  }

  @Test
  void aClusterAtAnAddressForOthersShouldInviteUnlessItsUserHasDecided() {
    Map<String, String> host = Map.of("cluster.host", "10.1.2.3");
    RunConfig server = InvitedRun.at(ConfigReader.read(null, host), "10.1.2.3");
    assertThat(server.network().gateway().enabled()).isTrue();
    assertThat(server.network().gateway().bindHost()).isEqualTo("10.1.2.3");
    assertThat(ConfigWriter.render(server))
        .isEqualTo(ConfigWriter.render(ConfigReader.read(null, host)));

    Map.of(
            "security.open",
            "true",
            "security.keys",
            "keys",
            "gateway.enabled",
            "false",
            "cluster.host",
            "127.0.0.2")
        .forEach((key, value) ->
            assertThat(
                    ConfigReader.read(null, host)
                        .with(ConfigReader.set(Map.of(key, value)))
                        .hasInvitation())
                .as(key)
                .isFalse());
  }

  @Test
  void shouldRefuseAClusterThatCannotShareOrKeepItsKeys() {
    assertThatThrownBy(
            () -> RunSecrets.check(ConfigReader.read(null, Map.of("cluster.join", "\"a:1\""))))
        .hasMessageContainingAll("--keys", "--open");
    assertThatThrownBy(
            () -> RunSecrets.check(CONFIG.with(ConfigReader.set(Map.of("security.open", "true")))))
        .hasMessageContaining("--open with --invite");
  }

  @Test
  void shouldAddTheAddressOfAServerThatTakesOver() throws IOException {
    RunFolder folder = RunFolder.createAt(dir);
    InvitedRun run = InvitedRun.prepare(CONFIG, folder).orElseThrow();
    Invitation first = Objects.requireNonNull(run.invitation());
    RunConfig standby = InvitedRun.at(CONFIG, "10.1.2.3");
    Invitation moved = InvitedRun.moveHere(standby, folder).orElseThrow();
    assertThat(moved.secret()).isEqualTo(first.secret());
    assertThat(moved.addresses())
        .containsExactly(
            GatewayAddress.of("10.1.2.3", run.plan().port()), first.addresses().getFirst());
    assertThat(InvitationFile.read(InvitationFile.in(dir))).contains(moved);
    assertThat(InvitedRun.moveHere(standby, folder)).isEmpty();
  }
}
