package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The passwords of SOCKS proxies, which Java takes only from the JVM's one authenticator. All other
 * questions go to the authenticator that the program had before.
 */
final class SocksLogins extends Authenticator {
  private static final Map<InetSocketAddress, PasswordAuthentication> LOGINS =
      new ConcurrentHashMap<>();

  private final @Nullable Authenticator others = Authenticator.getDefault();

  private SocksLogins() {}

  /**
   * @param proxy unresolved
   */
  static synchronized void add(InetSocketAddress proxy, String user, String password) {
    LOGINS.put(proxy, new PasswordAuthentication(asUtf8(user), asUtf8(password).toCharArray()));
    if (!(Authenticator.getDefault() instanceof SocksLogins)) {
      Authenticator.setDefault(new SocksLogins());
    }
  }

  /** Java sends each character as one byte. */
  private static String asUtf8(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  @Override
  protected @Nullable PasswordAuthentication getPasswordAuthentication() {
    PasswordAuthentication login =
        "SOCKS5".equals(getRequestingProtocol())
            ? LOGINS.get(
                InetSocketAddress.createUnresolved(getRequestingHost(), getRequestingPort()))
            : null;
    return login != null || others == null
        ? login
        : others.requestPasswordAuthenticationInstance(
            getRequestingHost(),
            getRequestingSite(),
            getRequestingPort(),
            getRequestingProtocol(),
            getRequestingPrompt(),
            getRequestingScheme(),
            getRequestingURL(),
            getRequestorType());
  }
}
