package org.estafette.algorithm.stage.chain;

import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.PushPreparation;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.PendingCopy;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Trains with a chain of stages, as one worker. This is the chain's <em>driver</em>: it reads the
 * data, sends each stage its slice of the parameters and the tokens of each batch, and gathers the
 * slices into Δ. Every method that needs the stages waits for them, and throws {@link
 * TrainerLostException} if one is lost.
 *
 * <p>It holds the round's start, {@linkplain #loadShared shared} if possible, and with overlap one
 * more vector. The shift of an overlapped round reaches the stages only when the next one starts.
 *
 * <p>If the stages step on their own, the two copies of a tied table drift apart during a round.
 * What both have learned is added up, and a saved state has a second set of moments for the input's
 * copy.
 */
public final class ChainTrainer implements LocalTrainer {
  private final ChainPlan plan;
  private final Schedule schedule;
  private final Slices slices;
  private final TrainerOptions options;
  private final Device host;
  private final ChainLink link;
  private final RemoteStages stages;
  private final Batch.Tokens batch;
  private BatchSource data;

  private @Nullable Lease sharedStart;
  private @Nullable Float32Vector ownStart;

  /** The base of an overlapped round minus its start. */
  private @Nullable Float32Vector shift;

  private boolean shifted;
  private long optimizerStep;

  /** The optimizer's scalars, from the last stage that has any; empty if all are 0. */
  private List<Double> numbers = List.of();

  private @Nullable DriverRound round;
  private int shard;
  private long shardStep;

  /**
   * Sends nothing yet. All stages must be ready to receive before the first call.
   *
   * @param whole the trained tensors of the whole model
   * @param ofStages the {@link StageModel#layout} of each stage
   * @param data fills batches of the plan's shape
   * @param options whose optimizer is that of the stages
   * @param host a device that computes in main memory, for the {@link PushPreparation}
   * @param link closed with this trainer
   * @throws IllegalArgumentException if the layouts do not add up, or {@link ChainCheck} objects
   */
  public ChainTrainer(
      ChainPlan plan,
      Schedule schedule,
      Layout whole,
      List<Layout> ofStages,
      BatchSource data,
      TrainerOptions options,
      Device host,
      ChainLink link) {
    Require.argument(
        ofStages.size() == plan.size(),
        "%s layouts (expected one for each of %s stages)",
        ofStages.size(),
        plan.size());
    Optional<String> refusal =
        ChainCheck.refusal(options.optimizer()).or(() -> ChainCheck.refusal(schedule, plan));
    if (refusal.isPresent()) {
      throw new IllegalArgumentException(refusal.get());
    }
    this.plan = plan;
    this.schedule = schedule;
    this.slices = new Slices(whole, ofStages);
    this.data = data;
    this.options = options;
    this.host = host;
    this.link = link;
    this.stages = new RemoteStages(plan, slices, link);
    this.batch = Batch.Tokens.of(plan.batchSize(), plan.length());
  }

  /**
   * What a driver holds besides a shared start and Δ. Allocates nothing.
   *
   * @param overlaps whether its rounds overlap with their exchanges
   */
  public static Footprint footprint(String holder, Layout whole, int stages, boolean overlaps) {
    long pieces = Math.min(whole.length(), (long) stages * Span.WINDOW * Span.PIECE);
    return Footprint.of(holder, "packets", Footprint.Place.HOST, Float.BYTES * pieces)
        .plus(
            Footprint.of(
                holder,
                "overlap",
                Footprint.Place.HOST,
                overlaps ? 2L * Float.BYTES * whole.length() : 0));
  }

  /** As {@link DeviceTrainer#trainOn}, for transforms that do not evaluate the model. */
  public void trainOn(BatchSource batches, DataTransform transform, long seed) {
    long key = CounterRandom.key(CounterRandom.key("data transform"), seed);
    Model model = new AbsentModel(slices.whole());
    DeviceVector none = new DeviceVector(0, 0);
    data =
        (into, ofShard, number) -> {
          batches.fill(into, ofShard, number);
          transform.apply(into, CounterRandom.key(key, ofShard, number), model, none);
        };
  }

  @Override
  public long dimension() {
    return slices.whole().length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void load(FlatVector parameters) {
    checkLength("parameters", parameters);
    ownStart().copyFrom(parameters);
    dropSharedStart();
    sendStart();
  }

  @Override
  public void loadShared(Lease parameters) {
    if (!(parameters.vector() instanceof Float32Vector)) {
      load(parameters.vector());
      return;
    }
    checkLength("parameters", parameters.vector());
    Lease held = parameters.retain();
    dropSharedStart();
    sharedStart = held;
    if (ownStart != null) {
      Pages.release(ownStart);
    }
    sendStart();
  }

  private void sendStart() {
    shifted = false;
    stages.scatter(StageWork.PARAMETERS, start(), start());
  }

  private Float32Vector start() {
    return sharedStart == null ? ownStart() : (Float32Vector) sharedStart.vector();
  }

  private Float32Vector ownStart() {
    if (ownStart == null) {
      ownStart = Float32Vector.allocate(dimension());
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
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    if (options.resetEachRound()) {
      resetOptimizer();
    }
    shard = order.shard();
    shardStep = order.shardStep();
    DriverRound current = new DriverRound(plan, schedule, stages, options, order, optimizerStep);
    round = current;
    current.run(slices, data, batch, interrupted);
    optimizerStep = current.optimizerStep();
    numbers =
        current.ends().stream()
            .map(ChainMessage.Done::numbers)
            .reduce(List.of(), (earlier, later) -> later.isEmpty() ? earlier : later);
    if (current.diverged()) {
      resetOptimizer();
    }
    return current.result();
  }

  @Override
  public @Nullable TrainedRound soFar() {
    return round == null ? null : round.result();
  }

  private void resetOptimizer() {
    optimizerStep = 0;
    numbers = List.of();
    stages.restore(new ChainMessage.Restore(true, List.of()));
  }

  /** Whether the two copies of a tied table may differ. */
  private boolean drifts() {
    return slices.hasTied() && !schedule.commonStep();
  }

  /** A shift moves the round's start and its result alike, so Δ does not depend on it. */
  @Override
  public void pseudoGradient(FlatVector into) {
    checkLength("into", into);
    Float32Vector delta = into instanceof Float32Vector f ? f : Float32Vector.allocate(dimension());
    Float32Vector start = start();
    stages.gather(
        StageWork.PARAMETERS,
        false,
        (piece, values) -> piece.whole().of(delta).difference(piece.whole().of(start), values));
    if (drifts()) {
      stages.gather(
          StageWork.PARAMETERS,
          true,
          (piece, values) -> {
            values.difference(piece.whole().of(start), values);
            piece.whole().of(delta).axpy(1, values);
          });
    }
    PushPreparation preparation = options.preparation();
    if (preparation != null) {
      try {
        preparation.prepare(
            host, new DeviceVector(delta.address(), delta.length()), shard, shardStep);
      } finally {
        Reference.reachabilityFence(delta);
      }
    }
    if (!(into instanceof Float32Vector)) {
      into.copyFrom(delta);
    }
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    Lease delta = LocalTrainer.super.finishRound(leases);
    if (drifts() && sharedStart != null) {
      // An overlapped round needs the table's start to join its copies. Only that takes memory.
      Float32Vector kept = ownStart();
      Pages.release(kept);
      for (Slices.Piece piece : slices.pieces(0)) {
        if (piece.tied()) {
          piece.whole().of(kept).copyFrom(piece.whole().of(start()));
        }
      }
    }
    dropSharedStart();
    return delta;
  }

  @Override
  public void startOverlap() {
    Float32Vector old = start();
    Float32Vector next = ownStart();
    boolean drifts = drifts();
    if (drifts) {
      // What the first stage's copy has learned waits in its place until the other copy comes.
      stages.gather(
          StageWork.PARAMETERS,
          true,
          (piece, values) -> piece.whole().of(next).difference(values, piece.whole().of(old)));
    }
    stages.gather(
        StageWork.PARAMETERS,
        false,
        (piece, values) -> {
          if (drifts && piece.tied()) {
            piece.whole().of(next).axpy(1, values);
          } else {
            piece.whole().of(next).copyFrom(values);
          }
        });
    dropSharedStart();
    if (shifted) {
      next.axpy(1, Objects.requireNonNull(shift));
    }
    if (shifted || drifts) {
      sendStart();
    }
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    checkLength("parameters", x);
    if (shift == null) {
      shift = Float32Vector.allocate(dimension());
    }
    shift.copyFrom(x);
    shift.axpy(-1, start());
    return PendingCopy.DONE;
  }

  @Override
  public void endOverlap() {
    shifted = true;
  }

  @Override
  public TrainerState state() {
    List<FlatVector> moments = new ArrayList<>();
    int count = options.optimizer().moments();
    for (int i = 0; i < (drifts() ? 2 * count : count); i++) {
      Float32Vector moment = Float32Vector.allocate(dimension());
      stages.gather(
          1 + i % count, i >= count, (piece, values) -> piece.whole().of(moment).copyFrom(values));
      moments.add(moment);
    }
    return new TrainerState(optimizerStep, moments, numbers);
  }

  @Override
  public void restore(TrainerState state) {
    int moments = options.optimizer().moments();
    boolean twice = drifts() && state.moments().size() == 2 * moments;
    Require.argument(
        state.moments().size() == moments || twice,
        "state with %s moments (expected %s for %s)",
        state.moments().size(),
        moments,
        options.optimizer());
    state.moments().forEach(moment -> checkLength("moment", moment));
    for (int i = 0; i < moments; i++) {
      stages.scatter(
          1 + i,
          inFloat32(state.moments().get(i)),
          inFloat32(state.moments().get(twice ? moments + i : i)));
    }
    stages.restore(new ChainMessage.Restore(false, state.numbers()));
    numbers = state.numbers();
    optimizerStep = state.optimizerStep();
  }

  private static Float32Vector inFloat32(FlatVector vector) {
    if (vector instanceof Float32Vector f) {
      return f;
    }
    Float32Vector copy = Float32Vector.allocate(vector.length());
    copy.copyFrom(vector);
    return copy;
  }

  private void checkLength(String name, FlatVector vector) {
    if (vector.length() != dimension()) {
      throw new IllegalArgumentException(
          name + ": length=" + vector.length() + " (expected " + dimension() + ")");
    }
  }

  @Override
  public void close() {
    dropSharedStart();
    link.close();
  }
}
