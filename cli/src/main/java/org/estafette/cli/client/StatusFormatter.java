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

  private final List<String> lines = new ArrayList<>();

  private StatusFormatter() {}

  public static List<String> of(RunStatus s) {
    return new StatusFormatter().describe(s);
  }

  private List<String> describe(RunStatus s) {
    String state = s.progress().stalled() ? "stalled" : s.state().json();
    lines.add(
        s.identity().name()
            + ": "
            + (s.reason().startsWith(state) ? "" : state + ", ")
            + s.reason());
    fact("strategy", StrategyWords.of(s.identity().strategy()));
    fact("tokens", tokens(s.progress()));
    RewardProgress rewards = s.scores().rewards();
    if (rewards != null) {
      String score = RewardText.score(rewards.heldOut());
      fact("answers", NumberFormats.count(rewards.answers()) + ", held-out score " + score);
    } else {
      Double accuracy = s.scores().validationAccuracy();
      fact(
          "loss",
          Texts.format(
              "%s training, %s validation%s",
              NumberFormats.loss(s.scores().trainLoss()),
              NumberFormats.loss(s.scores().validationLoss()),
              accuracy == null ? "" : ", accuracy " + NumberFormats.percent(accuracy)));
    }
    Telemetry t = s.telemetry();
    if (t != null) {
      fact(
          "training",
          Texts.format(
              "learning rate %s, gradient norm %s",
              number(t.learningRate(), ""), number(t.gradientNorm(), " before clipping")));
      if (!t.figures().isEmpty()) {
        fact(
            "figures",
            t.figures().entrySet().stream()
                .map(figure -> figure.getKey() + " " + number(figure.getValue(), ""))
                .collect(Collectors.joining(", ")));
      }
      String memory =
          number(t.memoryBytes() == null ? null : t.memoryBytes() / GIB, " GiB of memory");
      fact("use", memory + ", " + number(t.processors(), " processors busy"));
      if (t.gpuMemoryBytes() != null) {
        String busy =
            t.gpuBusy() == null ? "" : ", " + NumberFormats.percent(t.gpuBusy()) + " busy";
        fact("gpu", number(t.gpuMemoryBytes() / GIB, " GiB of memory in use") + busy);
      }
    }
    fact("workers", workers(s));
    Extras.lines(Place.STATUS_WORKERS, s.extras()).forEach(line -> fact(line.label(), line.text()));
    fact("pushes", pushes(s.pushes()) + "; version " + s.version());
    fact("staleness", Texts.format("mean %.1f, max %d", s.staleness().mean(), s.staleness().max()));
    Extras.lines(Place.STATUS, s.extras()).forEach(line -> fact(line.label(), line.text()));
    Exchanges e = s.exchanges();
    if (e != null) {
      fact(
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
    if (c == null) {
      fact("checkpoint", "none yet");
    } else {
      String age = NumberFormats.duration(Math.max(0, s.progress().seconds() - c.seconds()));
      fact("checkpoint", "version " + c.version() + ", " + age + " ago, " + c.path());
    }
    if (s.folder() != null) {
      fact("log", s.folder() + "/logs/estafette.log");
    }
    s.warnings().stream().limit(LISTED_WARNINGS).forEach(w -> fact("warning", w));
    if (s.warnings().size() > LISTED_WARNINGS) {
      fact("", "and " + (s.warnings().size() - LISTED_WARNINGS) + " more; --json lists all");
    }
    return lines;
  }

  private static String number(@Nullable Double value, String unit) {
    return value == null ? "–" : Texts.format("%.3g%s", value, unit);
  }

  private static String tokens(RunStatus.Progress p) {
    return Texts.format(
        "%s of %s (%s), %s/s%s",
        NumberFormats.count(p.tokens()),
        NumberFormats.count(p.budgetTokens()),
        NumberFormats.percent(p.tokens() / (double) p.budgetTokens()),
        NumberFormats.count(p.tokensPerSecond()),
        p.etaSeconds() == null ? "" : ", " + NumberFormats.duration(p.etaSeconds()) + " left");
  }

  private static String workers(RunStatus s) {
    var crew = s.crew();
    String restarts = ", " + crew.restarts() + (crew.restarts() == 1 ? " restart" : " restarts");
    return crew.workers()
        + (crew.workers() < crew.workersExpected() ? " of " + crew.workersExpected() : "")
        + (crew.restarts() == 0 ? "" : restarts);
  }

  private static String pushes(Pushes p) {
    String reasons = NumberFormats.counts(p.refused());
    return Texts.format(
        "%d accepted, %d merged, %d refused%s",
        p.accepted(), p.merged(), p.refusals(), reasons.isEmpty() ? "" : " (" + reasons + ")");
  }

  private void fact(String name, String value) {
    lines.add(Texts.format("  %-10s %s", name, value));
  }
}
