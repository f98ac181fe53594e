package org.estafette.cli.client;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.jspecify.annotations.Nullable;

/**
 * The management endpoint to which requests are sent.
 *
 * @param url without a trailing slash
 * @param origin where the URL comes from, for messages; empty if the user gave it
 * @param user name for the login
 * @param password empty for none
 * @param run the expected run, in hexadecimal; null for any
 * @param keys whose certificate authority is trusted; null for the JDK's default
 */
public record ManagementTarget(
    URI url,
    String origin,
    String user,
    String password,
    @Nullable KeyFolder keys,
    @Nullable String run) {
  /** Omits the password, as records may be logged. */
  @Override
  public String toString() {
    return "Target[url=" + url + origin + ", user=" + user + "]";
  }

  /**
   * The user's options; null for those not given.
   *
   * @param url of the management
   * @param run folder of the run
   * @param keys folder created by {@code estafette keys create}
   */
  public record Given(
      @Nullable String url,
      @Nullable Path run,
      @Nullable String user,
      @Nullable Path passwordFile,
      @Nullable Path keys) {}

  /**
   * Finds the management: at the given URL, or through the given run's folder or the newest running
   * run.
   *
   * @param runs folder of the runs
   * @param environment of the process
   * @throws ConfigException if there is no such run, a file cannot be read, or the password would
   *     be sent over a network unencrypted
   */
  public static ManagementTarget find(
      Given given, Path runs, UnaryOperator<@Nullable String> environment) throws IOException {
    ManagementFile file = null;
    String origin = "";
    if (given.url() == null) {
      Path folder = given.run() != null ? given.run() : newest(runs);
      Path source = ManagementFile.in(folder);
      if (!Files.isRegularFile(source)) {
        throw new ConfigException(
            folder
                + " has no management.json (expected an active run, with"
                + " management.enabled); give its endpoint with --url URL");
      }
      file = ManagementFile.read(folder);
      boolean gone =
          !file.alive() && loopback(uri("url (from " + source + ")", file.url()).getHost());
      origin = " (from " + source + (gone ? "; its process " + file.pid() + " is gone" : "") + ")";
    } else {
      file = ManagementFile.serving(uri("--url", given.url()).toString(), runs).orElse(null);
    }
    Path keys =
        given.keys() != null
            ? given.keys()
            : file != null && file.keys() != null ? Path.of(file.keys()) : null;
    KeyFolder folder = keys == null ? null : KeyFolder.open(keys);
    URI url =
        file == null
            ? uri("--url", Objects.requireNonNull(given.url()))
            : uri("url" + origin, file.url());
    String password = password(given, file, folder, environment);
    if (!password.isEmpty() && url.getScheme().equals("http") && !loopback(url.getHost())) {
      throw new ConfigException(
          url
              + origin
              + " would receive the password in clear text (expected https://, or a loopback"
              + " address); a node with keys uses https");
    }
    return new ManagementTarget(
        url,
        origin,
        given.user() != null ? given.user() : file != null ? file.user() : "estafette",
        password,
        folder,
        file == null ? null : file.run());
  }

  /** Checks the text only: other names may resolve to any address. */
  private static boolean loopback(String host) {
    return host.equals("localhost")
        || host.equals("[::1]")
        || host.matches("127\\.[0-9]{1,3}\\.[0-9]{1,3}\\.[0-9]{1,3}");
  }

  private static Path newest(Path runs) throws IOException {
    return ManagementFile.newest(runs)
        .orElseThrow(() ->
            new ConfigException(
                "no active run in "
                    + runs
                    + " (expected `estafette train`, which writes management.json into its"
                    + " folder); select another with --run DIR or --url URL"));
  }

  private static URI uri(String what, String given) {
    String url = given.replaceFirst("(/estafette)?/*$", "");
    try {
      URI uri = new URI(url);
      if (url.matches("https?://[^/?#@]+") && uri.getHost() != null && uri.getPort() <= 65_535) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw new ConfigException(
        what + " = " + given + " (expected http://HOST:PORT or https://HOST:PORT)");
  }

  private static String password(
      Given given,
      @Nullable ManagementFile file,
      @Nullable KeyFolder keys,
      UnaryOperator<@Nullable String> environment)
      throws IOException {
    if (given.passwordFile() != null) {
      return read(given.passwordFile(), "--password-file");
    }
    String word = environment.apply("ESTAFETTE_PASSWORD");
    if (word != null) {
      return word;
    }
    String named = environment.apply("ESTAFETTE_PASSWORD_FILE");
    if (named != null) {
      return read(Path.of(named), "ESTAFETTE_PASSWORD_FILE");
    }
    if (file != null && file.passwordFile() != null) {
      return read(Path.of(file.passwordFile()), "estafette.management.password-file");
    }
    return keys == null ? "" : keys.managementPassword();
  }

  private static String read(Path file, String what) {
    try {
      return UnicodeText.decode(Files.readAllBytes(file)).strip();
    } catch (IOException e) {
      throw new ConfigException(what + " = " + file + " cannot be read: " + e);
    }
  }
}
