package org.estafette.training.record;

import static org.estafette.training.record.NumberFormats.count;
import static org.estafette.training.record.NumberFormats.duration;
import static org.estafette.training.record.NumberFormats.loss;
import static org.estafette.training.record.NumberFormats.percent;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.estafette.notice.Texts;
import org.estafette.training.config.ChangedSetting;
import org.estafette.training.config.StrategyWords;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.migration.Retraction;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Place;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.jspecify.annotations.Nullable;

/** The headline figures of a run, from its summary or, if it has not ended, from its last point. */
final class ReportTiles {
  private final FolderContents run;
  private final @Nullable Summary summary;
  private final Metric.@Nullable ProgressPoint last;

  ReportTiles(FolderContents run) {
    this.run = run;
    this.summary = run.summary();
    this.last = run.progress().reduce((a, b) -> b).orElse(null);
  }

  void write(Html page) {
    page.raw("<section class=tiles>");
    if (rewards() == null) {
      losses(page);
    } else {
      answers(page, rewards());
    }
    Exchanges exchanges = exchanges();
    if (exchanges == null) {
      server(page);
    } else {
      neighbours(page, exchanges);
    }
    if (summary != null && (rewards() == null || summary.workerRestarts() > 0)) {
      tile(page, "Restarts", count(summary.workerRestarts()), "workers replaced");
    }
    Extras.lines(Place.TILES, summary == null ? Map.of() : summary.extras())
        .forEach(line -> tile(page, line.label(), line.text(), line.hint()));
    Retraction.of(run.config()).ifPresent(r -> tile(page, r.subject(), "none", r.reason()));
    page.raw("</section>");
  }

  private void losses(Html page) {
    OptionalDouble best = bestValidation();
    String hint = best.isPresent() ? age() + "best " + loss(best.getAsDouble()) : "not measured";
    tile(page, "'tile main'", "Validation loss", loss(validation()), hint);
    if (accuracy() != null) {
      tile(page, "Validation accuracy", percent(accuracy()), "classified correctly");
    }
    tile(page, "Training loss", loss(training()), "mean of the last rounds");
    tile(page, "Tokens", count(tokens()), "in " + duration(seconds()));
    tile(page, "Tokens/s", count(rate()), "all workers, whole run");
  }

  /** Says which model was validated last, unless it is the run's last one. */
  private String age() {
    long validated =
        run.progress()
            .filter(Metric.ProgressPoint::hasValidation)
            .mapToLong(Metric.ProgressPoint::tokensOfValidation)
            .max()
            .orElse(Long.MAX_VALUE);
    if (validated >= (summary != null ? summary.tokens() : last != null ? last.tokens() : 0)) {
      return "";
    }
    return validated == 0
        ? "before training; "
        : "after " + percent((double) validated / tokens()) + " of the training; ";
  }

  private void answers(Html page, FineTuneResult.Rewards rewards) {
    TaskScore score = heldOut();
    String hint = score == null ? "not measured" : age() + "on " + score.answers() + " problems";
    tile(page, "'tile main'", "Held-out score", RewardText.score(score), hint);
    RewardText.of(rewards.figures()).forEach(f -> tile(page, f.title(), f.value(), f.meaning()));
    tile(page, "Answers", count(rewards.answers()), "in " + duration(seconds()));
  }

  /** Null unless the run learns from rewards. */
  FineTuneResult.@Nullable Rewards rewards() {
    if (summary != null && summary.fineTune() != null) {
      return summary.fineTune().rewards();
    }
    return last == null || last.rewards() == null
        ? null
        : new FineTuneResult.Rewards(last.rewards().answers(), last.figures(), null);
  }

  /** The last score of such a run; null if there is none. */
  @Nullable TaskScore heldOut() {
    return Optional.ofNullable(summary)
        .map(Summary::fineTune)
        .filter(result -> result.rewards() != null)
        .map(FineTuneResult::score)
        .map(TaskScores::after)
        .or(() -> run.progress().flatMap(p -> Stream.ofNullable(p.heldOut())).reduce((a, b) -> b))
        .orElse(null);
  }

  private void server(Html page) {
    Pushes pushes = pushes();
    String others = count(pushes.merged()) + " merged, " + count(pushes.refusals()) + " refused";
    tile(page, "Pushes applied", count(pushes.accepted() + pushes.merged()), others);
    String mean = Texts.format("%.2f", staleness().mean());
    tile(page, "Staleness", mean, "mean; max " + staleness().max());
    gain().ifPresent(gain -> tile(page, "Gain G", gain, "K·w·lr/(1−β)"));
  }

  private void neighbours(Html page, Exchanges e) {
    String distance = e.consensus() == null ? "–" : Texts.format("%.3g", e.consensus());
    tile(page, "Consensus distance", distance, "√ mean ‖x̄ − xᵢ‖²");
    String used = count(e.fresh()) + " messages fresh, " + count(e.held()) + " held";
    tile(page, "Rounds", count(pushes().accepted()), used);
    String unused =
        count(e.superseded()) + " superseded, " + count(pushes().refusals()) + " refused";
    tile(page, "Not used", count(e.superseded() + pushes().refusals()), unused);
    tile(page, "Repairs", count(e.repairs()), "graph epoch " + e.generation());
  }

  /** Null for a run with a server. */
  @Nullable Exchanges exchanges() {
    return summary != null ? summary.exchanges() : last != null ? last.exchanges() : null;
  }

  /** The run's cells in a comparison, by the heads of their columns. */
  SequencedMap<String, String> comparisonRow(int series) {
    Pushes pushes = pushes();
    double workers =
        summary != null ? summary.workers() : last != null ? last.workers() : Double.NaN;
    SequencedMap<String, String> row = new LinkedHashMap<>();
    row.put("run", "<span class=dot data-series=" + series + "></span>" + Html.escape(run.name()));
    row.put("strategy", summary == null ? "–" : Html.escape(StrategyWords.of(summary.strategy())));
    row.put("#workers", count(workers));
    row.put("#H", summary == null ? "–" : count(summary.localSteps()));
    row.put("#validation loss", loss(validation()));
    row.put(
        "#accuracy or score",
        rewards() == null ? percent(accuracy()) : RewardText.score(heldOut()));
    row.put("#training loss", loss(training()));
    row.put("#tokens", count(tokens()));
    row.put("#time", duration(seconds()));
    row.put("#tokens/s", count(rate()));
    row.put("#applied", count(pushes.accepted() + pushes.merged()));
    row.put("#refused", count(pushes.refusals()));
    row.put("#staleness", Texts.format("%.2f / %d", staleness().mean(), staleness().max()));
    row.put("#G", gain().orElse("–"));
    return row;
  }

  Pushes pushes() {
    return summary != null ? summary.pushes() : last != null ? last.pushes() : Pushes.NONE;
  }

  private Staleness staleness() {
    return summary != null ? summary.staleness() : last != null ? last.staleness() : Staleness.NONE;
  }

  @Nullable Double validation() {
    Double atEnd = summary == null ? null : summary.validationLoss();
    return atEnd != null ? atEnd : newest(Metric.ProgressPoint::validationLoss);
  }

  @Nullable Double accuracy() {
    Double atEnd = summary == null ? null : summary.validationAccuracy();
    return atEnd != null ? atEnd : newest(Metric.ProgressPoint::validationAccuracy);
  }

  private @Nullable Double newest(Function<Metric.ProgressPoint, @Nullable Double> figure) {
    return run.progress()
        .flatMap(p -> Stream.ofNullable(figure.apply(p)))
        .reduce((a, b) -> b)
        .orElse(null);
  }

  private OptionalDouble bestValidation() {
    // The curve of a fine-tune may cover less data than its final loss.
    FineTuneResult fineTune = summary == null ? null : summary.fineTune();
    if (fineTune != null && fineTune.best() != null) {
      return OptionalDouble.of(fineTune.best().loss());
    }
    return run.progress()
        .map(Metric.ProgressPoint::validationLoss)
        .filter(v -> v != null && !v.isNaN())
        .mapToDouble(v -> v)
        .min();
  }

  double training() {
    return summary != null ? summary.finalLoss() : last != null ? last.trainLoss() : Double.NaN;
  }

  double tokens() {
    return summary != null ? summary.tokens() : last != null ? last.reportedTokens() : 0;
  }

  double seconds() {
    return summary != null ? summary.seconds() : last != null ? last.seconds() : 0;
  }

  double rate() {
    return summary != null
        ? summary.tokensPerSecond()
        : last != null && last.seconds() > 0 ? tokens() / last.seconds() : Double.NaN;
  }

  /** Empty if the run has not ended, or if no single figure is true for it. */
  private Optional<String> gain() {
    return summary == null || !Double.isFinite(summary.gain()) || weighsByAgreement()
        ? Optional.empty()
        : Optional.of(Texts.format("%.3g", summary.gain()));
  }

  private boolean weighsByAgreement() {
    try {
      return ChangedSetting.of(run.config()).stream()
          .anyMatch(
              s -> s.key().equals("outer.weight") && s.value().equalsIgnoreCase("by-agreement"));
    } catch (ConfigException e) {
      return false; // The report shows no settings then either.
    }
  }

  private static void tile(Html page, String label, String value, String hint) {
    tile(page, "tile", label, value, hint);
  }

  private static void tile(Html page, String cssClass, String label, String value, String hint) {
    page.raw("<div class=" + cssClass + ">");
    page.raw("<div class=label>").text(label).raw("</div><div class=value>").text(value);
    page.raw("</div><div class=hint>").text(hint).raw("</div></div>");
  }
}
