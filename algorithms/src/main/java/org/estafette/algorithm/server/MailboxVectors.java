package org.estafette.algorithm.server;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.estafette.memory.FlatVector;
import org.estafette.memory.ReadableVector;
import org.estafette.notice.Require;

/** The vectors that a mailbox has asked for, which are saved among those of its server. */
final class MailboxVectors {
  private static final String PREFIX = "mailbox-";
  private static final Pattern NAME = Pattern.compile("[a-z0-9-]+");

  private final SequencedMap<String, FlatVector> bySavedName = new LinkedHashMap<>();

  static boolean owns(String savedName) {
    return savedName.startsWith(PREFIX);
  }

  FlatVector get(String name, ReadableVector shape) {
    Require.argument(
        NAME.matcher(name).matches(),
        "a mailbox's vector is named \"%s\" (expected lower-case letters, digits and hyphens):"
            + " rename it",
        name);
    return bySavedName.computeIfAbsent(PREFIX + name, _ -> shape.precision().zeros(shape.length()));
  }

  void addTo(Map<String, FlatVector> state) {
    state.putAll(bySavedName);
  }

  void restore(Map<String, FlatVector> state) {
    bySavedName.clear();
    state.forEach((name, saved) -> {
      if (owns(name)) {
        get(name.substring(PREFIX.length()), saved).copyFrom(saved);
      }
    });
  }
}
