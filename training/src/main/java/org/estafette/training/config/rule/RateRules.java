package org.estafette.training.config.rule;

import static org.estafette.training.config.rule.Rule.compute;
import static org.estafette.training.config.rule.Rule.replace;
import static org.estafette.training.config.rule.Rule.twoDigits;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.notice.Texts;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.LossSection;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.setting.DecimalText;

/** Every rule that sets the peak learning rate. None of them changes a rate that the user gave. */
final class RateRules {
  private static final String RATE = "inner.rate";

  /** Measured at a width of 576, with an alpha of 64. */
  private static final ByWidth ADAPTERS = new ByWidth(0.35, 0.003);

  /** Above the limit, small models pretrained on similar text get worse before they get better. */
  private static final ByWidth ALL_WEIGHTS = new ByWidth(0.03, 1e-4);

  /** The gradient of a few sampled answers is much noisier than that of examples. */
  private static final double SHARE_OF_REWARDS = 0.25;

  /** A tiny model stops short of its best score at 7.5e-4, and stops exploring at twice that. */
  private static final double MOST_WITH_REWARDS = 4e-4;

  /** Muon's rate for one worker, and a model up to {@link #MUON_WIDTH} wide. */
  private static final double MUON_RATE = 0.02;

  private static final int MUON_WIDTH = 64;

  /**
   * Longer runs get a lower rate. Fitted to GPTs of up to 0.4 million parameters, in runs of up to
   * 8,000 steps.
   */
  private static final double STEPS_AT_FULL_RATE = 150;

  /**
   * Models up to {@link #MUON_WIDTH} wide keep their full rate for this many steps. A model twice
   * as wide would end with a loss that is higher by 0.01.
   */
  private static final double STEPS_AT_FULL_RATE_IF_NARROW = 400;

  private static final double LEAST_SHARE_OF_RATE = 1 / 3.0;

  /** The rates for a stored model, and the factors on them. They need no tuning. */
  static final List<Rule> DEFAULTS =
      Rule.when(
          Draft::isNew,
          List.of(
              ADAPTERS.rule("adapters get", FineTuneRules::trainsAdapters),
              ALL_WEIGHTS.rule("a pretrained model gets", Draft::hasModel),
              compute(
                  RATE,
                  Draft::isFromScratch,
                  PretrainingRules::rate,
                  "the best rate falls as a run's computation grows (arXiv 2401.02954)"),
              factor(
                  RateRules::gainOfNeighbours,
                  "neighbours average their steps, where a server would add them up"),
              factor(
                  RateRules::shareOfSmallSteps,
                  "its steps are very small; it grows back with the workers' speed"),
              factor(
                  RateRules::shareOfLoss,
                  "this loss needs a different learning rate from cross-entropy"),
              factor(RewardRules::gainOfBatch, "a step on more problems is less noisy")));

  /** Tuning applies this rule once it has chosen the optimizer, if the rate is still open. */
  static final Rule MUON =
      compute(
              RATE,
              TuningRules::tunesMuon,
              RateRules::muonRate,
              "the learning rate %sfalls for wider models")
          .naming(run ->
              !CrowdRules.byAgreement(run)
                  ? "rises with more workers and "
                  : shareForLongRounds(run) < 1
                      ? "is lower in a long run between machines, and "
                      : "")
          .listed();

  /** A rate of {@code scale} / width, because wider models need less. */
  private record ByWidth(double scale, double limit) {
    Rule rule(String subject, Predicate<Draft> applies) {
      return compute(
              RATE,
              applies,
              run -> twoDigits(Math.min(limit, scale / run.model().width())),
              Texts.format(
                  "%s %s / width, at most %s, and this model's width is %%s",
                  subject, scale, DecimalText.of(limit)))
          .naming(run -> run.model().width());
    }
  }

  private RateRules() {}

  private static Rule factor(Function<Draft, Double> factor, String reason) {
    return replace(
            RATE,
            run -> run.isChosen(RATE) && factor.apply(run) != 1,
            run -> twoDigits(factor.apply(run) * Double.parseDouble(run.text(RATE))),
            "%s times the usual rate, because " + reason)
        .naming(run -> DecimalText.of(twoDigits(factor.apply(run))));
  }

  private static double gainOfNeighbours(Draft run) {
    return FineTuneRules.isShort(run)
            && !run.hasServer()
            && !(Tuning.isOn(run) && CrowdRules.suits(run))
        ? Math.min(2, Math.sqrt(run.workers()))
        : 1;
  }

  /** Lowers the rate for tiny steps, unless weights by agreement already damp such steps. */
  static double shareOfSmallSteps(Draft run) {
    long tokens = TuningRules.stepTokens(run);
    boolean applies =
        tokens < TuningRules.SMALL_STEP
            && run.workers() > 1
            && Tuning.isOn(run)
            && TuningRules.scalesRate(run)
            && !CrowdRules.suits(run)
            && run.isOpen("schedule.scaling")
            && !run.isGiven(RATE);
    return applies ? Math.sqrt(tokens / (2.0 * TuningRules.SMALL_STEP)) : 1;
  }

  private static double shareOfLoss(Draft run) {
    if (RewardRules.hasRewards(run)) {
      return Math.min(SHARE_OF_REWARDS, MOST_WITH_REWARDS / Double.parseDouble(run.text(RATE)));
    }
    if (!run.hasModel() || !run.hasData()) {
      return 1;
    }
    LossSection loss = LossSection.read(run.values(), RunKeys.readStrategy(run.values()));
    return MethodKind.LOSS.provider(loss.kind(run.data().preferences())).shareOfRate();
  }

  /**
   * The mean of more workers is less noisy and tolerates a higher learning rate. Wider models need
   * a lower one: the spectral norm of Muon's step grows with √width.
   */
  private static double muonRate(Draft run) {
    return twoDigits(
        MUON_RATE
            * (CrowdRules.byAgreement(run) ? 1 : Math.pow(run.workers(), 0.2))
            * shareForLongRounds(run)
            * Math.sqrt((double) MUON_WIDTH / Math.max(MUON_WIDTH, width(run))));
  }

  /**
   * The best rate falls as a run gets longer. With short rounds, the outer rate makes up for that.
   * On a slow link a worker takes tens of steps alone, and averaging cannot undo their noise.
   */
  private static double shareForLongRounds(Draft run) {
    // The rate must not jump when a resume extends a run, or opens it to other machines.
    if (!run.isNew()
        || !CrowdRules.byAgreement(run)
        || !CrowdRules.mayHaveSlowLinks(run)
        || !TuningRules.countsTokens(run)) {
      return 1;
    }
    double steps =
        run.values().get(RunKeys.TOKENS)
            / (TuningRules.stepTokens(run) * CrowdRules.effectiveWorkers(run));
    int width = width(run);
    double full =
        width > 0 && width <= MUON_WIDTH ? STEPS_AT_FULL_RATE_IF_NARROW : STEPS_AT_FULL_RATE;
    return Math.clamp(Math.cbrt(full / steps), LEAST_SHARE_OF_RATE, 1);
  }

  /** The width of a model without a config.json; 0 if its provider does not tell. */
  static int width(Draft run) {
    SectionReader v = run.values();
    return MethodKind.MODEL
        .methods()
        .find(v.text("model.kind"))
        .map(model -> {
          StrategyKind any = model.methodInfo().strategies().iterator().next();
          return model.width(MethodKind.MODEL.choose(v, any).values());
        })
        .orElse(0);
  }
}
