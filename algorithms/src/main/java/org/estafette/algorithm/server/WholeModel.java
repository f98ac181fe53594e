package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.PhasedOuter;
import org.estafette.algorithm.outer.RuleOnSums;
import org.estafette.algorithm.outer.RuleTraits;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;
import org.estafette.algorithm.robust.RobustBuffer;
import org.estafette.algorithm.scheduler.LongRounds;
import org.estafette.algorithm.server.parameters.CoverageParts;
import org.estafette.algorithm.server.parameters.GlobalParameters;
import org.estafette.algorithm.server.parameters.ParameterSnapshots;
import org.estafette.algorithm.train.Difference;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.ReadableVector;
import org.jspecify.annotations.Nullable;

/**
 * One vector x that every worker gets, and one outer optimizer. A push may cover only some of the
 * parameters; each is then averaged over the workers that train it.
 */
final class WholeModel implements SharedModel {
  private final ServerPlan plan;
  private final WeighedWorkers scheduled;
  private final GlobalParameters parameters;
  private final OuterOptimizer outer;
  private final Aggregation aggregation;
  private final ParameterSnapshots snapshots;
  private final CoverageParts parts;
  final FragmentMomentum momentum = new FragmentMomentum();

  /** Weights by agreement already average, so they are multiplied by what the rule divides by. */
  private final int divisor;

  /** Scratch space for a round's mean or a push that is scaled by parts; null until needed. */
  private @Nullable FlatVector sum;

  private @Nullable OutlinedPushes outlined;

  WholeModel(
      ServerPlan plan,
      WeighedWorkers scheduled,
      FlatVector parameters,
      OuterOptimizer outer,
      Aggregation aggregation) {
    this.plan = plan;
    this.scheduled = scheduled;
    this.parameters = new GlobalParameters(parameters);
    this.outer = outer;
    RuleTraits rule = RuleTraits.of(outer);

    this.divisor = plan.byAgreement() ? rule.divisor() : 1;
    this.aggregation = aggregation;
    this.parts = new CoverageParts(parameters.length());
    this.snapshots =
        new ParameterSnapshots(
            this.parameters,
            x -> outer instanceof PhasedOuter phased ? phased.question(x) : x,
            plan.compensation() != 0);
  }

  /** Allocates the sum of a round now, so that a lack of memory shows at the start of the run. */
  WholeModel reservingSum() {
    sum();
    return this;
  }

  private FlatVector sum() {
    if (sum == null) {
      sum = parameters().precision().zeros(parameters().length());
    }
    return sum;
  }

  @Override
  public FlatVector parameters() {
    return parameters.vector();
  }

  @Override
  public ReadableVector shape() {
    return parameters.shape();
  }

  @Override
  public void shareParameters() {
    parameters.share();
  }

  @Override
  public @Nullable Lease lend(FlatVector vector) {
    Lease current = parameters.lend(vector);
    return current != null ? current : snapshots.lend(vector);
  }

  @Override
  public boolean takesParts() {
    return !(outer instanceof PhasedOuter || outer instanceof RobustBuffer)
        && aggregation instanceof Mean;
  }

  OutlinedPushes acceptOutlines() {
    outlined = new OutlinedPushes(this, RuleOnSums.of(outer).orElseThrow());
    return outlined;
  }

  @Override
  public @Nullable OutlinedPushes outlined() {
    return outlined;
  }

  @Override
  public boolean needsRound() {
    return false;
  }

  @Override
  public boolean sameParameters(int shard, int other) {
    return true;
  }

  @Override
  public int chooseShard(Workers.Worker worker, Workers workers, long[] progress, double uniform) {
    return plan.shards().choose(worker.id().slot(), plan.shardSizes(), progress, uniform);
  }

  @Override
  public Lease read(PeerId worker, int shard, long version, Effects effects) {
    return snapshots.at(version, worker, effects);
  }

  @Override
  public void forget(PeerId worker) {
    snapshots.forget(worker);
  }

  @Override
  public void dropCopies() {
    snapshots.dropNewest();
  }

  /** The parameters, for a change that makes no new version. */
  FlatVector toChange(Effects effects) {
    dropCopies();
    return parameters.forWriting(effects);
  }

  @Override
  public double commonWeight(double amongAll) {
    return amongAll * divisor;
  }

  @Override
  public void apply(
      List<PseudoGradient> pushes,
      double[] weights,
      Workers workers,
      Effects effects,
      IntConsumer applied) {
    renewMomentum(pushes, effects);
    if (outlined == null || pushes.stream().allMatch(push -> push.outline() == null)) {
      applyValues(pushes, weights, effects);
    } else {
      for (int j = 0; j < pushes.size(); j++) {
        if (pushes.get(j).outline() == null) {
          applyValues(List.of(pushes.get(j)), new double[] {weights[j]}, effects);
        } else {
          outlined.apply(pushes.get(j), weights[j], effects);
        }
      }
    }
    IntStream.range(0, pushes.size()).forEach(applied);
  }

  private void renewMomentum(List<PseudoGradient> pushes, Effects effects) {
    LongRounds rounds = scheduled.weighting().longRounds();
    pushes.forEach(push -> momentum.before(push, rounds, () -> parameters.forWriting(effects)));
  }

  private void applyValues(List<PseudoGradient> pushes, double[] weights, Effects effects) {
    int n = pushes.size();
    if (plan.compensation() != 0) {
      pushes.forEach(push -> snapshots.compensate(push, plan.compensation(), parameters()));
    }
    if (scheduled.known().anyPartial() || !areWhole(pushes)) {
      for (int j = 0; j < n; j++) {
        applyToParts(pushes.get(j), weights[j], effects);
      }
    } else if (outer instanceof LinearOuter linear && linear.isPlain() && anyUncomputed(pushes)) {
      for (int j = 0; j < n; j++) {
        add(pushes.get(j).delta(), -linear.plainStep(weights[j]), effects);
      }
    } else {
      outer.apply(parameters.forWriting(effects), deltas(pushes), weights, n);
    }
  }

  private static boolean anyPacked(List<PseudoGradient> pushes) {
    return pushes.stream().anyMatch(push -> push.delta().values() instanceof PackedVector);
  }

  private static boolean anyUncomputed(List<PseudoGradient> pushes) {
    return pushes.stream().anyMatch(push -> !(push.delta().values() instanceof FlatVector));
  }

  private void add(Lease push, double factor, Effects effects) {
    if (push.values() instanceof PackedVector packed) {
      parameters.add(packed, factor, push, effects);

    } else if (push.values() instanceof Difference difference) {
      parameters.add(difference, factor, effects);
    } else {
      parameters.forWriting(effects).axpy(factor, push.vector());
    }
  }

  /** Sums the weighted pushes in order. Consecutive packed pushes take one pass over memory. */
  private static void weightedSum(
      Float32Vector into, List<PseudoGradient> pushes, double[] weights) {
    into.fill(0);
    for (int j = 0; j < pushes.size(); ) {
      List<PackedVector> packed =
          pushes.stream()
              .skip(j)
              .map(push -> push.delta().values())
              .takeWhile(PackedVector.class::isInstance)
              .map(PackedVector.class::cast)
              .toList();
      if (packed.isEmpty()) {
        into.axpy(weights[j], pushes.get(j).delta().vector());
      } else {
        PackedVector.addAll(into, packed, Arrays.copyOfRange(weights, j, weights.length));
      }
      j += Math.max(1, packed.size());
    }
  }

  private static boolean areWhole(List<PseudoGradient> pushes) {
    return pushes.stream().allMatch(push -> push.report().coverage().isAll());
  }

  /**
   * Applies a push in a run whose workers cover different parameters. Where fewer workers cover a
   * parameter, a push weighs more, so that all parameters move equally far. Parameters that only
   * other live workers cover take a step with a zero push, to keep the momentum's period in step.
   */
  private void applyToParts(PseudoGradient push, double weight, Effects effects) {
    Coverage own = push.report().coverage();
    KnownWorkers known = scheduled.known();
    KnownWorker sender = scheduled.sender(push);
    known.covers(sender, own);
    List<KnownWorker> live = scheduled.all().stream().filter(KnownWorker::live).toList();
    FlatVector[] delta = {push.delta().vector()};
    FlatVector weighed = sum();
    weighed.fill(0);
    for (Coverage part :
        parts.of(live.stream().flatMap(w -> Stream.ofNullable(known.coverage(w))).toList())) {
      if (CoverageParts.has(own, part)) {
        List<KnownWorker> covering = live.stream().filter(w -> known.mayCover(w, part)).toList();
        double factor = scheduled.weighting().boost(covering, live, push, sender);
        CoverageParts.weightedSum(part, weighed, delta, new double[] {factor});
      }
    }
    parts.uncovered().step(outer, parameters.forWriting(effects), weighed, weight);
  }

  @Override
  public double[] step(
      List<PseudoGradient> pushes, RoundWeights round, Workers workers, Effects effects) {
    double[] weights = round.of(pushes);
    double[] clipped = round.clipping(pushes);
    Arrays.setAll(weights, j -> weights[j] * clipped[j]);
    renewMomentum(pushes, effects);
    if (areWhole(pushes)) {
      if (aggregation instanceof Mean && anyPacked(pushes)) {
        weightedSum((Float32Vector) sum(), pushes, weights);
      } else {
        aggregation.aggregate(sum(), deltas(pushes), weights, weights.length);
      }
      outer.apply(parameters.forWriting(effects), new FlatVector[] {sum()}, new double[] {1}, 1);
    } else {
      stepParts(pushes, round, clipped, effects);
    }

    return weights;
  }

  /** Takes the step with the mean of each parameter over the pushes that cover it. */
  private void stepParts(
      List<PseudoGradient> pushes, RoundWeights round, double[] clipped, Effects effects) {
    List<Coverage> coverages = pushes.stream().map(push -> push.report().coverage()).toList();
    for (Coverage part : parts.of(coverages)) {
      int[] own =
          IntStream.range(0, clipped.length)
              .filter(j -> CoverageParts.has(coverages.get(j), part))
              .toArray();
      List<PseudoGradient> covering = Arrays.stream(own).mapToObj(pushes::get).toList();
      double[] weights = round.of(covering);
      Arrays.setAll(weights, i -> weights[i] * clipped[own[i]]);
      CoverageParts.weightedSum(part, sum(), deltas(covering), weights);
    }
    parts.uncovered().step(outer, parameters.forWriting(effects), sum(), 1);
  }

  private static FlatVector[] deltas(List<PseudoGradient> pushes) {
    return pushes.stream().map(push -> push.delta().vector()).toArray(FlatVector[]::new);
  }

  @Override
  public long counter(long version) {
    return outer.counter();
  }

  @Override
  public SequencedMap<String, FlatVector> vectors() {
    SequencedMap<String, FlatVector> vectors = ownVectors();
    vectors.putAll(snapshots.kept());
    return vectors;
  }

  private SequencedMap<String, FlatVector> ownVectors() {
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>();
    vectors.put(ServerState.PARAMETERS, parameters());
    vectors.putAll(outer.vectors());
    return vectors;
  }

  @Override
  public void restore(ServerState saved) {
    ownVectors()
        .forEach(
            (name, here) -> here.copyFrom(Objects.requireNonNull(saved.vectors().get(name), name)));
    outer.restoreCounter(saved.counter());
    snapshots.restore(saved.vectors());
    momentum.restore(saved.vectors());
  }

  @Override
  public void close() {
    snapshots.clear();
    parameters.close();
  }
}
