package org.estafette.actor.https;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a request asks for. Both ends take the paths from here. */
sealed interface Route {
  /** Marks the answers to admitted requests, so that a node can tell them from a proxy's. */
  String MARK = "Estafette-Gateway";

  /** The status with which a service refuses, giving its reason as text. */
  int REFUSED = 422;

  int NO_SUCH_FILE = 410;
  int NO_UPGRADE = 426;

  /** Anything may come first, because a proxy may pass its prefix on. */
  Pattern PATH =
      Pattern.compile(
          "/v1/(?:(hello|manifest|socket)|calls/([\\w.-]{1,64})|files/([0-9a-f]{64})/([0-9]{1,18}))\\z");

  String path();

  default String method() {
    return "GET";
  }

  /** Whether the other end would read it as it is meant. */
  default boolean isValid() {
    return equals(parse(method(), path()));
  }

  /** The requests without arguments. */
  enum Plain implements Route {
    /** Only finds out whether the invitation is accepted here. */
    HELLO,
    MANIFEST,
    SOCKET;

    @Override
    public String path() {
      return "/v1/" + name().toLowerCase(Locale.ROOT);
    }
  }

  record Call(String name) implements Route {
    @Override
    public String path() {
      return "/v1/calls/" + name;
    }

    @Override
    public String method() {
      return "POST";
    }
  }

  /** The offset is part of the path: HTTP's ranges need a length, which a source does not tell. */
  record File(String sha256, long from) implements Route {
    @Override
    public String path() {
      return "/v1/files/" + sha256 + "/" + from;
    }
  }

  static @Nullable Route parse(String method, String path) {
    Matcher found = PATH.matcher(path);
    if (!found.find()) {
      return null;
    }
    Route route =
        switch (found.group(1)) {
          case null ->
              found.group(2) != null
                  ? new Call(found.group(2))
                  : new File(found.group(3), Long.parseLong(found.group(4)));
          case "hello" -> Plain.HELLO;
          case "manifest" -> Plain.MANIFEST;
          default -> Plain.SOCKET;
        };
    return route.method().equals(method) ? route : null;
  }
}
