package org.estafette.actor.https;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import okhttp3.Response;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.training.invitation.GatewayAddress;
import org.jspecify.annotations.Nullable;

/** One address of a gateway does not work. The message says why, and what to do. */
final class DialException extends IOException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_TEXT = 1000;

  enum Kind {
    NOT_INVITED,
    OTHER_CERTIFICATE,
    TIMEOUT,
    REFUSED,
    OTHER
  }

  private final Kind kind;

  DialException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  /** Explains an answer that does not come from the gateway's services. */
  static DialException of(GatewayAddress address, Response response) {
    int status = response.code();
    if (status == 401 && response.headers("WWW-Authenticate").contains("Bearer")) {
      return new DialException(
          Kind.NOT_INVITED,
          "the invitation is unknown there, has expired or was revoked; ask for a new one"
              + " (estafette invite)"
              + (address.proxy() ? ", or check that the proxy forwards Authorization" : ""));
    }
    String advice =
        switch (status) {
          case 502, 503, 504 ->
              "it does not reach the gateway; check that the run is active, and that the proxy"
                  + " forwards to its port with HTTPS";
          case 401, 403 -> "it must let requests through without a login of its own";
          case 429 -> "its limit on requests is too low";
          default -> "check that it forwards " + address.prefix() + "/ to the gateway";
        };
    return other("a proxy answered " + status + " in place of the gateway: " + advice);
  }

  /**
   * Explains why there was no answer.
   *
   * @param proxy the one that the environment names for this address
   */
  static DialException of(Throwable e, @Nullable URI proxy) {
    String problem = NetworkSettings.proxyProblem(proxy, e);
    DialException direct = problem == null ? of(e) : other(problem);
    return proxy == null
        ? direct
        : new DialException(
            direct.kind,
            Texts.format(
                "%s (tried through the proxy %s of HTTPS_PROXY or ALL_PROXY; NO_PROXY can exempt"
                    + " the address)",
                direct.getMessage(), proxy.getHost()));
  }

  private static DialException of(Throwable e) {
    String said = said(e);
    String lower = said.toLowerCase(Locale.ROOT);
    if (has(e, PinnedTrust.OtherCertificateException.class)) {
      return new DialException(
          Kind.OTHER_CERTIFICATE,
          "another certificate than the invitation names, so this is another run or machine; ask"
              + " for a new invitation, which needs an https:// address if a proxy ends TLS");
    } else if (has(e, CertificateException.class)) {
      return other(
          "its certificate is not trusted ("
              + said
              + "); SSL_CERT_FILE can name a file with more CA certificates");
    } else if (has(e, SSLPeerUnverifiedException.class)) {
      return other("its certificate is not trusted, since it is for another name");
    } else if (has(e, HttpConnectTimeoutException.class) || has(e, SocketTimeoutException.class)) {
      return new DialException(
          Kind.TIMEOUT,
          "no connection in time; check that the machine is on, and that firewalls and routers let"
              + " TCP through to this port");
    } else if (has(e, HttpTimeoutException.class)) {
      return new DialException(
          Kind.TIMEOUT, "no answer in time; the link or the coordinator may be overloaded");
    } else if (has(e, UnknownHostException.class)) {
      return other("unknown host; check its name, and this machine's network");
    } else if (lower.contains("unreachable") || lower.contains("no route")) {
      return other(
          "no route to it; check this machine's network, and that the other one is on"
              + Platform.current().network().noRouteAdvice());
    } else if (has(e, ConnectException.class)) {
      return new DialException(
          Kind.REFUSED,
          "connection refused; check that the run is active, and was started with --invite or"
              + " --machines");
    } else if (has(e, SSLException.class)) {
      return other(
          "no TLS connection ("
              + said
              + "); a tunnel may lead to no run, another program may have this port, or the"
              + " gateway is refusing this address after too many failed attempts");
    }
    return other("the connection failed (" + said + ")");
  }

  static DialException other(String message) {
    return new DialException(Kind.OTHER, message);
  }

  private static Stream<Throwable> causes(Throwable e) {
    return Stream.iterate(e, Objects::nonNull, Throwable::getCause).limit(20);
  }

  private static boolean has(Throwable e, Class<?> type) {
    return causes(e).anyMatch(type::isInstance);
  }

  /** The words of the innermost cause that has any. */
  private static String said(Throwable e) {
    return printable(
        causes(e)
            .map(Throwable::getMessage)
            .filter(Objects::nonNull)
            .reduce(e.getClass().getSimpleName(), (_, inner) -> inner));
  }

  /** Makes one short line without terminal escapes of a text from another machine. */
  static String printable(String text) {
    return VisibleText.of(text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "…" : text);
  }
}
