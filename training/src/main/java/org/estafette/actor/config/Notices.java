package org.estafette.actor.config;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Lines for the user. */
public final class Notices {
  private Notices() {}

  /** Passes on each notice only the first time. */
  public static Consumer<String> once(Consumer<String> notices) {
    Set<String> said = ConcurrentHashMap.newKeySet();
    return notice -> {
      if (said.add(notice)) {
        notices.accept(notice);
      }
    };
  }
}
