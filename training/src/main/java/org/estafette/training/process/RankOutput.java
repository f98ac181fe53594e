package org.estafette.training.process;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds why an island has failed. torchrun prints a long report after that, which omits it. */
final class RankOutput {
  private static final Pattern TRACEBACK = Pattern.compile("(\\[rank\\d+]:) Traceback ");
  private static final Pattern LAUNCHER =
      Pattern.compile("] (Sending process \\d+ closing signal|failed \\(exitcode: )");

  private RankOutput() {}

  /** What the first rank to fail has printed. Any other output is returned as it is. */
  static List<String> ofFailedRank(List<String> lines) {
    if (lines.stream().noneMatch(line -> line.startsWith("Root Cause (first observed failure)"))) {
      return lines;
    }
    // The root cause comes last. A rank that was killed has printed nothing about it.
    for (int i = lines.size() - 1; i >= 0 && !lines.get(i).startsWith("Root Cause"); i--) {
      if (lines.get(i).contains("traceback : Signal ")) {
        return lines.subList(0, i + 1);
      }
    }
    List<String> ofRanks =
        lines.stream().takeWhile(line -> !LAUNCHER.matcher(line).find()).toList();
    return ofRanks.stream()
        .map(TRACEBACK::matcher)
        .filter(Matcher::lookingAt)
        .findFirst()
        .map(first -> ofRanks.stream().filter(line -> line.startsWith(first.group(1))).toList())
        .orElse(ofRanks.isEmpty() ? lines : ofRanks);
  }
}
