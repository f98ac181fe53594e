package org.estafette.training.config.section;

import java.util.Optional;
import java.util.stream.Collectors;
import org.estafette.algorithm.guard.Clipping;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.outer.OuterOptions;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.server.Averaging;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.outer}, with "auto" resolved.
 *
 * @param rate like {@code momentum} and {@code weightDecay}, an option of the built-in rules that
 *     is also passed to a user's rule
 * @param workers pushes that arrive while each worker sends one: 1 in synchronous rounds
 * @param average decay of the parameters' running mean; 0 if none is kept
 */
public record OuterSection(
    MethodChoice rule,
    double rate,
    double momentum,
    double weightDecay,
    int workers,
    double weight,
    Averaging averaging,
    double average,
    MethodChoice aggregation,
    Clipping clip) {
  private static final Option<Optional<Double>> WEIGHT =
      Option.number(
              "outer.weight",
              1,
              Range.above(0),
              "w, a factor on every push. \"auto\": 1/sqrt(workers), or 1 for rules that average N"
                  + " pushes. \"by-speed\": the fastest worker's share of all speeds, so that each"
                  + " local step counts alike and pushes are averaged; see also schedule.scaling."
                  + " \"by-steps\": 1 in rounds of few steps, so that they are added up, falling to"
                  + " by-speed in long ones. \"by-agreement\": all pushes in flight move the model"
                  + " no farther than one of them, also in rounds and without a server"
                  + " (docs/concepts.md).")
          .or("by-agreement", ServerPlan.BY_AGREEMENT)
          .or("by-speed", ServerPlan.BY_SPEED)
          .or("by-steps", ServerPlan.BY_STEPS)
          .or("auto");
  private static final Option<Optional<Double>> AVERAGE =
      Option.number(
              "outer.average",
              0.5,
              Range.between(0, 1),
              "Decay per push of a running mean of the parameters, which `evaluate` also measures.")
          .or("off");
  private static final Option<Averaging> AVERAGING =
      Option.choice(
          "outer.averaging",
          Averaging.UNIFORM,
          "Weights within a synchronous round: \"uniform\", \"tokens\" as in FedAvg, or"
              + " \"quality\", which is tokens² / steps. Only tokens that count in the loss"
              + " weigh.");

  public static final Keys KEYS =
      new Keys()
          .section("outer", "What the server does with pushes.")
          .method(MethodKind.OUTER, "delayed-nesterov", "")
          .add(WEIGHT, AVERAGE, AVERAGING)
          .section(
              "outer.aggregation",
              "Combines the pushes of a round, or of a buffer (buffered-nesterov, fedbuff); see"
                  + " docs/assumptions.md.")
          .method(MethodKind.AGGREGATION, "mean", "")
          .section(
              "outer.clip", "Limits the norm of pushes; for the mean and for unbuffered rules.")
          .add(Clipping.OPTIONS);

  public static OuterSection read(SectionReader v, StrategyKind strategy, int workers) {
    boolean rounds = strategy == StrategyKind.SYNC;
    MethodChoice rule = MethodKind.OUTER.choose(v, strategy);
    boolean averages =
        MethodKind.OUTER.methods().find(rule.name()).map(OuterProvider::averages).orElse(false);
    OuterSection outer =
        new OuterSection(
            rule,
            v.get(OuterOptions.RATE.under("outer")),
            v.get(OuterOptions.MOMENTUM.under("outer")),
            v.get(OuterOptions.WEIGHT_DECAY.under("outer")),
            rounds ? 1 : workers,
            v.get(WEIGHT).orElse(averages || rounds ? 1 : 1 / Math.sqrt(workers)),
            v.get(AVERAGING),
            v.get(AVERAGE).orElse(0.0),
            MethodKind.AGGREGATION.choose(v, strategy),
            Clipping.read(v));
    if (!outer.mean()) {
      outer.checkAggregation(v, strategy);
    }
    return outer;
  }

  private void checkAggregation(SectionReader v, StrategyKind strategy) {
    String key = MethodKind.AGGREGATION.key();
    boolean several =
        strategy == StrategyKind.SYNC || (strategy == StrategyKind.ASYNC && collects(rule.name()));
    if (!several) {
      throw v.invalid(
          key,
          "mean: other rules combine several pushes, so they need strategy = sync, or async with"
              + " outer.rule = "
              + MethodKind.OUTER.methods().names().stream()
                  .filter(OuterSection::collects)
                  .collect(Collectors.joining(" or ")));
    }
    if (byTokens()) {
      throw v.invalid(AVERAGING, "uniform: only outer.aggregation.rule = mean weights pushes");
    }
    if (clip.active()) {
      throw v.invalid(key, "mean while outer.clip is on: other rules do not clip");
    }
  }

  /** Whether an outer rule buffers pushes, so that an aggregation rule can combine them. */
  private static boolean collects(String rule) {
    return MethodKind.OUTER.methods().find(rule).flatMap(OuterProvider::stepOfBuffer).isPresent();
  }

  /** Whether updates are weighed by how far they agree. */
  public boolean byAgreement() {
    return weight == ServerPlan.BY_AGREEMENT;
  }

  /** Whether the tokens of a push count in its weight. */
  public boolean byTokens() {
    return averaging != Averaging.UNIFORM;
  }

  /** Whether pushes are averaged; other aggregation rules need a buffer. */
  public boolean mean() {
    return aggregation.name().equals("mean");
  }
}
