package org.estafette.actor.discovery;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks a node's management, if it is open, for the address that the node advertises. */
final class SelfNameQuery {
  /** Akka Management's default port. */
  static final int PORT = 8558;

  private static final Pattern SELF =
      Pattern.compile("\"selfNode\"\\s*:\\s*\"akka://estafette@([^\"]+)\"");

  private SelfNameQuery() {}

  /** The node's own {@code host:port}; empty if there is no answer. */
  static Optional<String> ask(String host, int port, int timeout) {
    try {
      HttpURLConnection http =
          (HttpURLConnection)
              URI.create("http://" + new HostPort(host, port) + "/cluster/members")
                  .toURL()
                  .openConnection();
      http.setConnectTimeout(timeout);
      http.setReadTimeout(timeout);
      try (InputStream body = http.getInputStream()) {
        Matcher m = SELF.matcher(new String(body.readNBytes(1 << 20), StandardCharsets.UTF_8));
        return m.find() ? Optional.of(m.group(1)) : Optional.empty();
      } finally {
        http.disconnect();
      }
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
