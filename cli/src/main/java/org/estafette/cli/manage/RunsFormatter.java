package org.estafette.cli.manage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.cli.client.TextTable;
import org.estafette.notice.Texts;
import org.estafette.training.record.FolderOverview;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardText;

/** Formats a list of runs as text: a table, followed by what could not be read. */
final class RunsFormatter {
  /** Longer settings are truncated; {@code --json} prints them in full. */
  private static final int MAX_SETTINGS_WIDTH = 72;

  /** Sections that say where and how a run was operated, not what was trained. */
  private static final Set<String> OPERATION =
      Set.of(
          "name",
          "tokens",
          "run",
          "management",
          "cluster",
          "channel",
          "security",
          "history",
          "checkpoint",
          "evaluation");

  private static final List<String> HEAD =
      List.of("run", "state", "validation", "accuracy", "training", "tokens", "time", "tokens/s");

  private RunsFormatter() {}

  /** The lines of text; {@code runs} is not empty. */
  static List<String> of(List<FolderOverview> runs) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(new ArrayList<>(HEAD));
    runs.forEach(run -> rows.add(new ArrayList<>(row(run))));
    if (runs.stream().allMatch(run -> run.validationAccuracy() == null)) {
      rows.forEach(row -> row.remove(HEAD.indexOf("accuracy")));
    }
    List<String> table = TextTable.aligned(rows, 2);
    List<String> lines = new ArrayList<>();
    int width = table.stream().mapToInt(String::length).max().orElse(0);
    for (int i = 0; i < table.size(); i++) {
      String settings = i == 0 ? "settings" : settings(runs.get(i - 1), runs);
      lines.add(
          (table.get(i) + " ".repeat(width - table.get(i).length()) + "  " + settings)
              .stripTrailing());
    }
    for (FolderOverview run : runs) {
      if (run.problem() != null) {
        lines.add(
            "  " + sanitize(run.name() + ": " + run.problem().lines().findFirst().orElse("")));
      }
    }
    return lines;
  }

  private static List<String> row(FolderOverview run) {
    return List.of(
        sanitize(run.name()),
        state(run),
        run.score() == null
            ? NumberFormats.loss(run.validationLoss())
            : "score " + RewardText.score(run.score()),
        NumberFormats.percent(run.validationAccuracy()),
        NumberFormats.loss(run.trainLoss()),
        NumberFormats.count(run.tokens()),
        NumberFormats.duration(run.seconds()),
        run.tokensPerSecond() == null ? "–" : NumberFormats.count(run.tokensPerSecond()));
  }

  private static String state(FolderOverview run) {
    Long budget = run.budgetTokens();
    return run.state() == FolderOverview.State.FINISHED || budget == null || budget == 0
        ? run.state().json()
        : Texts.format("%s at %.0f %%", run.state().json(), 100.0 * run.tokens() / budget);
  }

  /** The settings in which this run differs from the others; all if it is the only one. */
  private static String settings(FolderOverview run, List<FolderOverview> runs) {
    String text =
        run.settings().entrySet().stream()
            .filter(e -> !OPERATION.contains(e.getKey().replaceFirst("\\..*", "")))
            .filter(e -> runs.size() == 1 || runs.stream().anyMatch(other -> differs(e, other)))
            .map(e -> e.getKey() + "=" + e.getValue())
            .map(RunsFormatter::sanitize)
            .collect(Collectors.joining(" "));
    return text.length() <= MAX_SETTINGS_WIDTH
        ? text
        : text.substring(0, MAX_SETTINGS_WIDTH - 1) + "…";
  }

  /** Names and values are untrusted: removes line breaks and escape sequences. */
  private static String sanitize(String text) {
    return text.replaceAll("\\p{Cntrl}+", " ");
  }

  private static boolean differs(Map.Entry<String, String> setting, FolderOverview other) {
    return other.budgetTokens() != null // Its configuration can be read.
        && !Objects.equals(other.settings().get(setting.getKey()), setting.getValue());
  }
}
