package org.estafette.training.engine.torch;

import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.RoundTally;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.jspecify.annotations.Nullable;

/**
 * Has the engine take a worker's steps with AdamW. Parameters and moments stay on its device, and
 * only the end of a round waits for it.
 */
final class TorchTrainer implements LocalTrainer {
  private final Replica replica;
  private final long dimension;
  private final Batch.Tokens batch;
  private final BatchSource batches;
  private final boolean pairs;
  private final TrainerOptions options;
  private final Device cpu;
  private final RoundTally tally = new RoundTally();

  /** The parameters from which the round started: leased, or else in {@link #ownStart}. */
  private @Nullable Lease sharedStart;

  private @Nullable Float32Vector ownStart;

  /** The base that an overlapped round is about to get. */
  private @Nullable Float32Vector newBase;

  /** Whether {@link #ownStart} has the engine's current parameters. */
  private boolean startIsCurrent;

  private int shard;
  private long shardStep;

  /**
   * @param replica has its optimizer, and is closed with this
   * @param pairs whether the loss is that of preferences
   */
  TorchTrainer(
      Replica replica,
      long dimension,
      Batch.Tokens batch,
      BatchSource batches,
      boolean pairs,
      TrainerOptions options,
      Device cpu) {
    this.replica = replica;
    this.dimension = dimension;
    this.batch = batch;
    this.batches = batches;
    this.pairs = pairs;
    this.options = options;
    this.cpu = cpu;
  }

  @Override
  public long dimension() {
    return dimension;
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void load(FlatVector parameters) {
    dropSharedStart();
    ownStart().copyFrom(parameters);
    replica.put(ownStart());
    startIsCurrent = true;
  }

  @Override
  public void loadShared(Lease parameters) {
    if (!(parameters.vector() instanceof Float32Vector vector)) {
      load(parameters.vector());
      return;
    }
    Lease held = parameters.retain();
    dropSharedStart();
    sharedStart = held;
    startIsCurrent = false;
    replica.put(vector);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    if (options.resetEachRound()) {
      replica.resetOptimizer();
    }
    shard = order.shard();
    shardStep = order.shardStep();
    startIsCurrent = false;
    tally.set(0, 0, Double.NaN, Double.NaN);
    IntStream.Builder termsOfSteps = IntStream.builder();
    int taken = 0;
    long tokens = 0;
    long counted = 0;
    double rates = 0;
    double rate = Double.NaN;
    double known = 0;
    for (; taken < order.steps() && !interrupted.getAsBoolean(); taken++) {
      batches.fill(batch, shard, shardStep + taken);
      rate = options.learningRate().at(order, taken);
      int terms = TorchModel.terms(batch, pairs);
      if (terms > 0) {
        known += terms * replica.step(batch, rate);
        termsOfSteps.add(terms);
      }
      tokens += batch.unpadded();
      counted += terms;
      rates += rate;
      tally.set(taken + 1, tokens, counted, known / counted, rate);
    }
    Replica.Steps steps = replica.endRound();
    int[] terms = termsOfSteps.build().toArray();
    double mean =
        IntStream.range(0, terms.length).mapToDouble(i -> terms[i] * steps.losses()[i]).sum()
            / counted;
    double last = terms.length == 0 ? Double.NaN : steps.losses()[terms.length - 1];
    tally.set(taken, tokens, counted, mean, rate);
    return new TrainedRound(
        taken,
        tokens,
        mean,
        last,
        rates,
        rate,
        steps.gradientNorm(),
        taken > 0 && counted == 0,
        counted);
  }

  @Override
  public TrainedRound soFar() {
    return tally.round(Double.NaN);
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    Float32Vector delta = inFloat32(into);
    replica.get(delta);
    delta.difference(start(), delta);
    finish(delta, into);
  }

  /** An overlapped round follows and starts from the current parameters, so they are kept. */
  @Override
  public PendingCopy startPseudoGradient(FlatVector into) {
    Float32Vector delta = inFloat32(into);
    delta.copyFrom(start());
    startOverlap();
    delta.difference(delta, ownStart());
    finish(delta, into);
    return PendingCopy.DONE;
  }

  private Float32Vector inFloat32(FlatVector into) {
    return into instanceof Float32Vector vector ? vector : Float32Vector.allocate(dimension);
  }

  private void finish(Float32Vector delta, FlatVector into) {
    if (options.preparation() != null) {
      options
          .preparation()
          .prepare(cpu, new DeviceVector(delta.address(), dimension), shard, shardStep);
    }
    if (!(into instanceof Float32Vector)) {
      into.copyFrom(delta);
    }
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    Lease delta = LocalTrainer.super.finishRound(leases);
    dropSharedStart();
    return delta;
  }

  @Override
  public void startOverlap() {
    dropSharedStart();
    if (!startIsCurrent) {
      replica.get(ownStart());
      startIsCurrent = true;
    }
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    if (newBase == null) {
      newBase = Float32Vector.allocate(dimension);
    }
    newBase.copyFrom(x);
    return PendingCopy.DONE;
  }

  @Override
  public void endOverlap() {
    Float32Vector x = Objects.requireNonNull(newBase, "the base of the overlapped round");
    Float32Vector shift = ownStart();
    shift.difference(x, shift);
    replica.add(shift);
    ownStart = x;
    newBase = shift;
    startIsCurrent = false;
  }

  private Float32Vector start() {
    return sharedStart == null ? ownStart() : (Float32Vector) sharedStart.vector();
  }

  private Float32Vector ownStart() {
    if (ownStart == null) {
      ownStart = Float32Vector.allocate(dimension);
    }
    return ownStart;
  }

  private void dropSharedStart() {
    if (sharedStart != null) {
      sharedStart.close();
      sharedStart = null;
    }
  }

  @Override
  public TrainerState state() {
    Float32Vector first = Float32Vector.allocate(dimension);
    Float32Vector second = Float32Vector.allocate(dimension);
    replica.getMoment(0, first);
    return new TrainerState(replica.getMoment(1, second), List.of(first, second));
  }

  @Override
  public void restore(TrainerState state) {
    if (state.moments().size() != 2) {
      throw new IllegalArgumentException(
          "state with " + state.moments().size() + " moments (expected 2 for AdamW)");
    }
    Float32Vector moment = Float32Vector.allocate(dimension);
    for (int i = 0; i < 2; i++) {
      moment.copyFrom(state.moments().get(i));
      replica.putMoment(i, moment, state.optimizerStep());
    }
    Pages.release(moment);
  }

  @Override
  public void close() {
    dropSharedStart();
    replica.close();
  }
}
