package org.estafette.cli.client;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;
import org.estafette.training.config.StrategyWords;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.RewardText;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.Pushes;
import org.jspecify.annotations.Nullable;

/** Formats a run's status as text. */
public final class StatusFormatter {
  private static final int LISTED_WARNINGS = 8;
  private static final double GIB = 1L << 30;

  private StatusFormatter() {}

  public static List<String> of(RunStatus s) {
    List<String> lines = new ArrayList<>();
    String state = s.progress().stalled() ? "stalled" : s.state().json();
    lines.add(
        s.identity().name()
            + ": "
            + (s.reason().startsWith(state) ? "" : state + ", ")
            + s.reason());
    fact(lines, "strategy", StrategyWords.of(s.identity().strategy()));
    fact(lines, "tokens", tokens(s));
    RewardProgress rewards = s.scores().rewards();
    if (rewards != null) {
      fact(
          lines,
          "answers",
          NumberFormats.count(rewards.answers())
              + ", held-out score "
              + RewardText.score(rewards.heldOut()));
    } else {
      fact(
          lines,
          "loss",
          NumberFormats.loss(s.scores().trainLoss())
              + " training, "
              + NumberFormats.loss(s.scores().validationLoss())
              + " validation"
              + (s.scores().validationAccuracy() == null
                  ? ""
                  : ", accuracy " + NumberFormats.percent(s.scores().validationAccuracy())));
    }
    Telemetry t = s.telemetry();
    if (t != null) {
      fact(
          lines,
          "training",
          Texts.format(
              "learning rate %s, gradient norm %s",
              number(t.learningRate(), ""), number(t.gradientNorm(), " before clipping")));
      if (!t.figures().isEmpty()) {
        fact(
            lines,
            "figures",
            t.figures().entrySet().stream()
                .map(figure -> figure.getKey() + " " + number(figure.getValue(), ""))
                .collect(Collectors.joining(", ")));
      }
      fact(
          lines,
          "use",
          number(t.memoryBytes() == null ? null : t.memoryBytes() / GIB, " GiB of memory")
              + ", "
              + number(t.processors(), " processors busy"));
      if (t.gpuMemoryBytes() != null) {
        String busy =
            t.gpuBusy() == null ? "" : ", " + NumberFormats.percent(t.gpuBusy()) + " busy";
        fact(lines, "gpu", number(t.gpuMemoryBytes() / GIB, " GiB of memory in use") + busy);
      }
    }
    fact(lines, "workers", workers(s));
    Extras.lines(Place.STATUS_WORKERS, s.extras())
        .forEach(line -> fact(lines, line.label(), line.text()));
    fact(lines, "pushes", pushes(s.pushes()) + "; version " + s.version());
    fact(
        lines,
        "staleness",
        Texts.format("mean %.1f, max %d", s.staleness().mean(), s.staleness().max()));
    Extras.lines(Place.STATUS, s.extras()).forEach(line -> fact(lines, line.label(), line.text()));
    Exchanges e = s.exchanges();
    if (e != null) {
      fact(
          lines,
          "exchanges",
          Texts.format(
              "%d fresh, %d held, %d superseded; graph epoch %d, %d repairs; consensus %s",
              e.fresh(),
              e.held(),
              e.superseded(),
              e.generation(),
              e.repairs(),
              NumberFormats.loss(e.consensus())));
    }
    RunStatus.CheckpointStatus c = s.checkpoint();
    fact(
        lines,
        "checkpoint",
        c == null
            ? "none yet"
            : "version "
                + c.version()
                + ", "
                + NumberFormats.duration(Math.max(0, s.progress().seconds() - c.seconds()))
                + " ago, "
                + c.path());
    if (s.folder() != null) {
      fact(lines, "log", s.folder() + "/logs/estafette.log");
    }
    s.warnings().stream().limit(LISTED_WARNINGS).forEach(w -> fact(lines, "warning", w));
    if (s.warnings().size() > LISTED_WARNINGS) {
      fact(lines, "", "and " + (s.warnings().size() - LISTED_WARNINGS) + " more; --json lists all");
    }
    return lines;
  }

  private static String number(@Nullable Double value, String unit) {
    return value == null ? "–" : Texts.format("%.3g%s", value, unit);
  }

  private static String tokens(RunStatus s) {
    String left =
        s.progress().etaSeconds() == null
            ? ""
            : ", " + NumberFormats.duration(s.progress().etaSeconds()) + " left";
    return NumberFormats.count(s.progress().tokens())
        + " of "
        + NumberFormats.count(s.progress().budgetTokens())
        + " ("
        + NumberFormats.percent(s.progress().tokens() / (double) s.progress().budgetTokens())
        + "), "
        + NumberFormats.count(s.progress().tokensPerSecond())
        + "/s"
        + left;
  }

  private static String workers(RunStatus s) {
    return s.crew().workers()
        + (s.crew().workers() < s.crew().workersExpected()
            ? " of " + s.crew().workersExpected()
            : "")
        + (s.crew().restarts() == 0
            ? ""
            : ", " + s.crew().restarts() + (s.crew().restarts() == 1 ? " restart" : " restarts"));
  }

  private static String pushes(Pushes p) {
    String reasons = NumberFormats.counts(p.refused());
    return p.accepted()
        + " accepted, "
        + p.merged()
        + " merged, "
        + p.refusals()
        + " refused"
        + (reasons.isEmpty() ? "" : " (" + reasons + ")");
  }

  private static void fact(List<String> lines, String name, String value) {
    lines.add(Texts.format("  %-10s %s", name, value));
  }
}
