package org.estafette.actor.manage;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A request that has passed {@link RequestAuthorizer}.
 *
 * @param user empty if no login is required
 * @param parts the parts of the path that match the placeholders of the endpoint's path
 */
record AuthorizedRequest(HttpRequest request, String user, List<String> parts) {
  AuthorizedRequest with(List<String> found) {
    return new AuthorizedRequest(request, user, found);
  }

  String path() {
    return request.getUri().path();
  }

  Optional<String> header(String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }

  Optional<String> query(String name) {
    return request.getUri().query().get(name);
  }

  /** The user and the address, for the log. */
  String by() {
    String from =
        request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(RemoteAddress::getAddress)
            .map(InetAddress::getHostAddress)
            .orElse("an unknown address");
    boolean own = header("User-Agent").orElse("").startsWith("estafette-cli");
    return (user.isEmpty() ? "" : user + ", ")
        + (own ? "command line" : "management")
        + " at "
        + from;
  }
}
