package org.estafette.cli.node;

import java.util.Map;
import java.util.Optional;
import org.estafette.training.config.Request;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.GivenInvitation;
import org.estafette.training.invitation.Invitation;
import org.jspecify.annotations.Nullable;

/**
 * The run that {@code --join} names.
 *
 * @param where may be shown: with an invitation it is only the gateway's first address
 * @param invitation null for a cluster's address
 */
public record JoinTarget(String where, @Nullable Invitation invitation) {
  /**
   * The option comes first, then {@code cluster.join}, then the environment.
   *
   * @param settings of the node
   * @throws ConfigException if none of them names a run, or the invitation is damaged
   */
  public static JoinTarget of(
      @Nullable String option, Settings settings, Map<String, String> environment) {
    String given = given(option, settings);
    Invitation invitation = GivenInvitation.find(given, environment).orElse(null);
    if (invitation != null) {

      return new JoinTarget(invitation.addresses().getFirst().toString(), invitation);
    }
    if (given.isEmpty()) {
      throw new ConfigException(
          "no cluster to join (expected --join with an invitation or HOST:PORT, the setting"
              + " cluster.join, or "
              + GivenInvitation.VARIABLE
              + "), and this machine is not paired (`estafette machines invite` on the"
              + " coordinator)");
    }
    return new JoinTarget(given, null);
  }

  /** The file in which {@link #of} looks for the run, if any. */
  static Optional<JoinFile> file(
      @Nullable String option, Settings settings, Map<String, String> environment) {
    return GivenInvitation.file(given(option, settings), environment).map(JoinFile::new);
  }

  /** Whether any of them names a run. */
  static boolean isGiven(
      @Nullable String option, Settings settings, Map<String, String> environment) {
    return !given(option, settings).isEmpty()
        || !environment.getOrDefault(GivenInvitation.VARIABLE, "").isBlank();
  }

  /** An invitation in {@code cluster.join} is a secret, which must reach no log or endpoint. */
  public Settings withoutInvitation(Settings settings) {
    return invitation == null ? settings : settings.without("cluster.join");
  }

  private static String given(@Nullable String option, Settings settings) {
    return option != null ? option : Request.of(settings).resolve().network().cluster().join();
  }
}
