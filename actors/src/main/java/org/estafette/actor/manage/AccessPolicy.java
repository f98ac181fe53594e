package org.estafette.actor.manage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.training.config.section.ManagementSection;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.jspecify.annotations.Nullable;

/**
 * Who may send requests, and whether the connection is encrypted.
 *
 * @param loopback whether only a loopback address is bound
 * @param credentials null if no password is required
 * @param tls null for plain HTTP
 */
record AccessPolicy(
    boolean loopback,
    RequestAuthorizer.@Nullable Credentials credentials,
    @Nullable SSLContext tls) {
  /**
   * Reads the policy from the configuration.
   *
   * @throws ConfigException if a non-loopback address would be open without password and TLS, or if
   *     the password or the keys cannot be read
   */
  static AccessPolicy of(ManagementSection config, SecuritySection security) {
    boolean loopback = loopback(config.host());
    if (config.user().isEmpty() || config.user().indexOf(':') >= 0) {
      throw new ConfigException(
          "estafette.management.user = "
              + config.user()
              + " (expected a name without ':', the separator in HTTP basic authentication)");
    }
    KeyFolder keys = KeyFolder.forManagement(security).orElse(null);
    if (keys == null) {
      if (!loopback) {
        throw new ConfigException(
            "estafette.management.host = "
                + config.host()
                + " is reachable from other machines (expected a loopback address, or security.keys"
                + " for TLS and a password); create keys with `estafette keys create --out DIR` and"
                + " add --set security.keys=DIR, or use --set management.host=127.0.0.1");
      }
      return new AccessPolicy(
          true,
          config.passwordFile().isEmpty()
              ? null
              : new RequestAuthorizer.Credentials(
                  config.user(), password(Path.of(config.passwordFile())), config.hasToken()),
          null);
    }
    String password =
        config.passwordFile().isEmpty()
            ? keys.managementPassword()
            : password(Path.of(config.passwordFile()));
    return new AccessPolicy(
        loopback,
        new RequestAuthorizer.Credentials(config.user(), password, false),
        keys.managementServer());
  }

  static String password(Path file) {
    String key = "estafette.management.password-file = " + file;
    try {
      String password = UnicodeText.decode(Files.readAllBytes(file)).strip();
      if (password.isEmpty() || password.indexOf('\n') >= 0) {
        throw new ConfigException(key + " (expected one line, the password)");
      }
      return password;
    } catch (IOException e) {
      throw new ConfigException(key + " cannot be read: " + e + " (expected one line)");
    }
  }

  private static boolean loopback(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (!address.isLoopbackAddress()) {
          return false;
        }
      }
      return true;
    } catch (UnknownHostException e) {
      throw new ConfigException(
          "estafette.management.host = "
              + host
              + " cannot be resolved (expected a host name or an IP address)");
    }
  }
}
