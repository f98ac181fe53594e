package org.estafette.training.security;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.function.Uncheck;
import org.estafette.channel.ChannelConfig;
import org.estafette.platform.Platform;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;

/**
 * Lets a node find the keys of a run that its own user has started on this computer. The run leaves
 * their path in the folder of its media driver, which only that user can open, and which ends with
 * the run. The node takes the keys whose authority has signed the run's certificate.
 */
public final class OwnKeys {
  private static final String FILE = "keys.path";

  private OwnKeys() {}

  /** Call this before the cluster's port opens, since a node that finds no keys then gives up. */
  public static void announce(SecuritySection security, Path driver) {
    if (!security.keys().isEmpty()) {
      String path = Path.of(security.keys()).toAbsolutePath().toString();
      Uncheck.run(() -> SecretFiles.replace(driver.resolve(FILE), path));
    }
  }

  /** The key folders of this user's runs on this computer. */
  public static List<Path> announced() {
    Path prefix = ChannelConfig.directoryFor("");
    List<Path> folders = new ArrayList<>();
    try (DirectoryStream<Path> drivers =
        Files.newDirectoryStream(prefix.resolveSibling(""), prefix.getFileName() + "*")) {
      drivers.forEach(driver -> announcedIn(driver).ifPresent(folders::add));
    } catch (IOException e) {
      // Without shared memory there is no run on this computer.
    }
    return folders;
  }

  private static Optional<Path> announcedIn(Path driver) {
    try {
      // Another user could make a folder of that name, to draw the node into a run of theirs.
      return Platform.current().ownerOnly().isOwn(driver)
          ? Optional.of(Path.of(Files.readString(driver.resolve(FILE))))
          : Optional.empty();
    } catch (IOException | InvalidPathException e) {
      return Optional.empty(); // The driver is that of a node, or has just ended.
    }
  }

  /** The first of these folders that belongs to the cluster of a node with this certificate. */
  public static Optional<Path> matching(X509Certificate certificate, List<Path> folders) {
    return folders.stream().distinct().filter(folder -> trusts(folder, certificate)).findFirst();
  }

  private static boolean trusts(Path folder, X509Certificate certificate) {
    try {
      return KeyFolder.open(folder).trusts(certificate);
    } catch (ConfigException e) {
      return false; // A run that was killed may have left the path of a folder that is gone.
    }
  }
}
