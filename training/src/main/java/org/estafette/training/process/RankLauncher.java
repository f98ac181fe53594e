package org.estafette.training.process;

import java.util.List;
import java.util.regex.Pattern;

/** Recognises the commands that start several ranks of a script, which are one worker. */
public final class RankLauncher {
  private static final Pattern PROGRAM =
      Pattern.compile("(.*[/\\\\])?(torchrun|accelerate)(\\.exe)?");
  private static final Pattern MODULE =
      Pattern.compile("torch\\.distributed\\.(run|launch)|accelerate\\.commands\\.launch");

  private RankLauncher() {}

  /** Also behind another program, such as {@code uv run}. */
  public static boolean isIn(List<String> command) {
    return command.stream()
        .takeWhile(word -> !word.endsWith(".py"))
        .anyMatch(word -> PROGRAM.matcher(word).matches() || MODULE.matcher(word).matches());
  }
}
