package org.estafette.algorithm.train;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the named figures of a round, such as a mean reward. Names come from users' classes
 * and from other machines, and end up in pages, files and labels of metrics, so they are few, short
 * and plain.
 */
public final class Figures {
  /** The most names that a round, and a whole run, can have. */
  public static final int MOST = 16;

  /** What {@link #isName} accepts, for messages. */
  public static final String NAMES = "a letter, then at most 39 letters, digits or _ . / -";

  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_./-]{0,39}");

  private Figures() {}

  public static boolean isName(@Nullable String name) {
    return name != null && NAME.matcher(name).matches();
  }

  /**
   * An unmodifiable copy in the order of the names, without values that are NaN or infinite.
   *
   * @param figures null for none
   * @throws IllegalArgumentException if a name is not allowed, or there are too many
   */
  static Map<String, Double> copyOf(@Nullable Map<String, Double> figures) {
    if (figures == null || figures.isEmpty()) {
      return Map.of();
    }
    Map<String, Double> copy = new TreeMap<>();
    figures.forEach((name, value) -> {
      check(name, copy.size());
      copy.put(name, value);
    });
    copy.values().removeIf(value -> !Double.isFinite(value));
    return Collections.unmodifiableMap(copy);
  }

  /** Checks a name that is added to so many others. */
  static void check(String name, int others) {
    Require.argument(
        isName(name), "a figure is named \"%s\" (expected %s): rename it", name, NAMES);
    Require.argument(
        others < MOST,
        "the figure \"%s\" is one too many (expected at most %s names): report fewer",
        name,
        MOST);
  }
}
