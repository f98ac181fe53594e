package org.estafette.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.GivenInvitation;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Invitations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class JoinTargetTest {
  private final Invitation invitation =
      Invitations.inMemory().issue(List.of(GatewayAddress.of("192.0.2.1", 25443)), null, "");
  private final Map<String, String> environment =
      Map.of(GivenInvitation.VARIABLE, invitation.text());

  @Test
  void anInvitationLeavesOnlyItsAddressInWhatIsShownOrConfigured() {
    Settings settings = ConfigReader.set(Map.of("cluster.join", invitation.text()));
    JoinTarget target = JoinTarget.of(null, settings, Map.of());
    assertThat(target).isEqualTo(new JoinTarget("192.0.2.1:25443", invitation));
    assertThat(target.toString()).doesNotContain(invitation.text(), invitation.secret());
    assertThat(target.withoutInvitation(settings).all()).isEmpty();
  }

  @Test
  void theEnvironmentCountsOnlyIfNothingElseNamesARun() {
    assertThat(JoinTarget.of(null, Settings.NONE, environment).invitation()).isEqualTo(invitation);
    assertThat(JoinTarget.of("a:1", Settings.NONE, environment))
        .isEqualTo(new JoinTarget("a:1", null));
    assertThatThrownBy(() -> JoinTarget.of(null, Settings.NONE, Map.of()))
        .hasMessageContaining("no cluster to join");
  }
}
