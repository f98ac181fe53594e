package org.estafette.algorithm.path;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.notice.Require;

/**
 * How many modules each level has, such as 2x2. Modules are numbered level by level. Paths are
 * numbered so that the last level's choice changes fastest.
 *
 * @param choices the number of modules of each level, from the input to the output
 */
public record PathShape(List<Integer> choices) {
  /** The router of more paths would not fit into the message that describes a run. */
  public static final int MOST_PATHS = 64;

  /**
   * @throws IllegalArgumentException if a level has no module, or there are too many paths
   */
  public PathShape {
    choices = List.copyOf(choices);
    double paths = choices.stream().mapToDouble(n -> n).reduce(1, (a, b) -> a * b);
    Require.argument(
        !choices.isEmpty() && choices.stream().allMatch(n -> n >= 1) && paths <= MOST_PATHS,
        "modules per level=%s (expected at least one each, and at most %s paths)",
        choices,
        MOST_PATHS);
  }

  /**
   * Reads what {@link #toString} writes.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  public static PathShape parse(String text) {
    Require.argument(
        text.matches("\\d{1,4}([x×]\\d{1,4}){0,255}"),
        "%s (expected the number of modules of each level, such as 2x2 or 1x4)",
        text);
    return new PathShape(Arrays.stream(text.split("[x×]")).map(Integer::valueOf).toList());
  }

  public int levels() {
    return choices.size();
  }

  public int paths() {
    return choices.stream().reduce(1, (a, b) -> a * b);
  }

  public int modules() {
    return firstModule(levels());
  }

  /** Which of a level's modules a path takes, from 0. */
  public int choice(int path, int level) {
    int rest = path;
    for (int later = levels() - 1; later > level; later--) {
      rest /= choices.get(later);
    }
    return rest % choices.get(level);
  }

  /** The module that a path takes at a level. */
  public int module(int path, int level) {
    return firstModule(level) + choice(path, level);
  }

  public int level(int module) {
    int level = 0;
    while (module >= firstModule(level + 1)) {
      level++;
    }
    return level;
  }

  /** A module's level and choice, such as "1-0". */
  public String name(int module) {
    int level = level(module);
    return level + "-" + (module - firstModule(level));
  }

  private int firstModule(int level) {
    int first = 0;
    for (int before = 0; before < level; before++) {
      first += choices.get(before);
    }
    return first;
  }

  @Override
  public String toString() {
    return choices.stream().map(String::valueOf).collect(Collectors.joining("x"));
  }
}
