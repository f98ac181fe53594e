package org.estafette.algorithm.train.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.RoundTally;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Device;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/**
 * Takes a step of the core and a step of the full model in turn (Mohtashami et al., arXiv
 * 2106.08895). Each has a trainer with an optimizer state of its own, so a core step cannot move
 * anything else, not even by momentum or weight decay. The turns go on across rounds.
 */
public final class AlternatingTrainer implements LocalTrainer {
  /** How many numbers of the saved state precede those of the two optimizers. */
  private static final int OWN_NUMBERS = 3;

  private static final TrainedRound NOTHING = new TrainedRound(0, 0, Double.NaN, Double.NaN, 0);

  private final Core core;
  private final DeviceTrainer ofFull;
  private final DeviceTrainer ofCore;
  private final Core.OnDevice parameters;
  private boolean coreIsNext = true;
  private boolean inCoreStep;
  private TrainedRound done = NOTHING;

  /** Both trainers are on that device, read the same batches, and are closed with this one. */
  public AlternatingTrainer(Device device, Core core, DeviceTrainer ofFull, DeviceTrainer ofCore) {
    this.core = core;
    this.ofFull = ofFull;
    this.ofCore = ofCore;
    this.parameters = core.on(device, ofFull.parameters(), ofCore.parameters());
  }

  @Override
  public long dimension() {
    return ofFull.dimension();
  }

  @Override
  public Precision precision() {
    return ofFull.precision();
  }

  @Override
  public void load(FlatVector from) {
    ofFull.load(from);
  }

  @Override
  public void loadShared(Lease from) {
    ofFull.loadShared(from);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    parameters.gather();
    if (ofCore.beginRound(order, interrupted) != null
        || ofFull.beginRound(order, interrupted) != null) {
      throw new IllegalArgumentException(
          "an inner optimizer that takes whole rounds (expected steps, to alternate with a core"
              + " model)");
    }
    done = NOTHING;
    boolean whole = true;
    while (whole && done.steps() < order.steps()) {
      int from = done.steps();
      int to = ofFull.endOfStep(order, from);
      TrainedRound step = step(order, from, to, interrupted);
      done = sum(done, step);
      whole = step.steps() == to - from;
      coreIsNext ^= whole;
    }
    double losses = done.counted() == 0 ? 0 : done.meanLoss();
    parameters.gather();
    ofCore.endRound(losses);
    ofFull.endRound(losses);
    return withFigures(done);
  }

  /** The figures are those of the steps of the full model. */
  private TrainedRound withFigures(TrainedRound round) {
    return round.withFigures(ofFull.soFar().figures());
  }

  private TrainedRound step(TrainOrder order, int from, int to, BooleanSupplier interrupted) {
    if (!coreIsNext) {
      return ofFull.takeSteps(order, from, to, interrupted);
    }
    parameters.gather();
    inCoreStep = true;
    TrainedRound step = ofCore.takeSteps(order, from, to, interrupted);
    inCoreStep = false;
    parameters.scatter();
    return step;
  }

  private static TrainedRound sum(TrainedRound a, TrainedRound b) {
    if (b.steps() == 0) {
      return a;
    }
    long counted = a.counted() + b.counted();
    return new TrainedRound(
        a.steps() + b.steps(),
        a.tokens() + b.tokens(),
        (losses(a) + losses(b)) / counted,
        b.counted() > 0 ? b.lastLoss() : a.lastLoss(),
        a.rate() + b.rate(),
        b.learningRate(),
        Double.isNaN(b.gradientNorm()) ? a.gradientNorm() : b.gradientNorm(),
        counted == 0,
        counted,
        Coverage.ALL,
        Map.of());
  }

  private static double losses(TrainedRound round) {
    return round.counted() == 0 ? 0 : round.counted() * round.meanLoss();
  }

  @Override
  public TrainedRound soFar() {
    RoundTally tally = new RoundTally();
    tally.set(done.steps(), done.tokens(), done.counted(), done.meanLoss(), done.learningRate());
    return withFigures(tally.round(done.gradientNorm()));
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    ofFull.pseudoGradient(into);
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    return ofFull.finishRound(leases);
  }

  @Override
  public PendingCopy startPseudoGradient(FlatVector into) {
    return ofFull.startPseudoGradient(into);
  }

  @Override
  public void startOverlap() {
    ofFull.startOverlap();
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    return ofFull.startBaseUpload(x);
  }

  @Override
  public void endOverlap() {
    ofFull.endOverlap();
    if (inCoreStep) {
      parameters.gather(); // Or the step would write the core of the former base back.
    }
  }

  @Override
  public TrainerState state() {
    TrainerState whole = ofFull.state();
    TrainerState part = CoreTrainer.spread(core, ofCore.liveState());
    List<FlatVector> moments = new ArrayList<>(whole.moments());
    moments.addAll(part.moments());
    List<Double> numbers = new ArrayList<>();
    numbers.add(coreIsNext ? 0.0 : 1.0);
    numbers.add((double) part.optimizerStep());
    numbers.add((double) whole.numbers().size());
    numbers.addAll(whole.numbers());
    numbers.addAll(part.numbers());
    return new TrainerState(whole.optimizerStep(), moments, numbers);
  }

  @Override
  public void restore(TrainerState state) {
    List<FlatVector> moments = state.moments();
    List<Double> numbers = state.numbers();
    int end = numbers.size() < OWN_NUMBERS ? -1 : OWN_NUMBERS + numbers.get(2).intValue();
    Require.argument(
        end >= OWN_NUMBERS && end <= numbers.size(),
        "state of a single optimizer (expected those of the full model and of its core model)");
    int half = moments.size() / 2;
    ofFull.restore(
        new TrainerState(
            state.optimizerStep(), moments.subList(0, half), numbers.subList(OWN_NUMBERS, end)));
    TrainerState part =
        new TrainerState(
            numbers.get(1).longValue(),
            moments.subList(half, moments.size()),
            numbers.subList(end, numbers.size()));
    ofCore.restore(CoreTrainer.cut(core, part));
    coreIsNext = numbers.getFirst() == 0;
  }

  @Override
  public void close() {
    ofCore.close();
    ofFull.close();
  }
}
