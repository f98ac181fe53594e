package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ManagementSection;
import org.estafette.training.config.section.NetworkSections;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.record.RunFolder;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.KeyFolderGenerator;
import org.estafette.training.security.SecretFiles;

/**
 * The secrets that a run makes for itself unless its user has given others: keys for its cluster,
 * and a token for its management. They stay in its folder, so they hold after a resume and a
 * failover. Their paths are not recorded, because the folder may move.
 */
public final class RunSecrets {
  private RunSecrets() {}

  /**
   * @throws ConfigException if the run would have to share keys that it has only just made, or
   *     would invite nodes to an open cluster
   */
  public static void check(RunConfig config) {
    NetworkSections network = config.network();
    if (network.security().automatic() && !network.cluster().join().isEmpty()) {
      throw new ConfigException(
          "`train --join` without --keys (expected the keys of the cluster to join: its nodes would"
              + " not accept those that a run makes for itself); add --keys DIR, or --open for a"
              + " cluster without keys");
    }
    if (network.security().open() && network.gateway().enabled()) {
      throw new ConfigException(
          "--open with --invite or --job (expected only one of them: anyone could join an open"
              + " cluster without the invitation); to close a run that was open, add --set"
              + " security.open=false");
    }
  }

  /** Makes what the folder lacks, and returns the configuration that uses it. */
  public static RunConfig prepare(RunConfig config, RunFolder folder) throws IOException {
    check(config);
    Path keys = Invitations.keysOf(folder.path());
    if (config.network().security().automatic() && !Files.exists(keys)) {
      KeyFolderGenerator.createForCluster(keys);
    }
    if (needsToken(withKeys(config, folder)) && !Files.exists(token(folder))) {
      SecretFiles.replace(token(folder), KeyFolderGenerator.password() + "\n");
    }
    return withToken(withKeys(config, folder), folder);
  }

  private static RunConfig withKeys(RunConfig config, RunFolder folder) {
    return config.network().security().automatic()
        ? with(config, "security.keys", Invitations.keysOf(folder.path()))
        : config;
  }

  private static RunConfig withToken(RunConfig config, RunFolder folder) {
    return needsToken(config) ? with(config, "management.password-file", token(folder)) : config;
  }

  private static RunConfig with(RunConfig config, String key, Path made) {
    return config.with(
        Settings.NONE.withTemporary(key, made.toAbsolutePath().normalize(), "made by the run"));
  }

  private static boolean needsToken(RunConfig config) {
    ManagementSection management = config.network().management();
    return management.enabled()
        && management.passwordFile().isEmpty()
        && KeyFolder.forManagement(config.network().security()).isEmpty();
  }

  private static Path token(RunFolder folder) {
    return folder.path().resolve(ManagementSection.TOKEN_FILE);
  }

  /** The configuration for a standby of a run that is prepared. It makes no keys of its own. */
  public static RunConfig ofStandby(RunConfig config, RunFolder folder) throws IOException {
    return prepare(withKeys(config, folder), folder);
  }
}
