package org.estafette.training.engine.torch;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.train.FigureTally;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.RoundBase;
import org.estafette.algorithm.train.RoundTally;
import org.estafette.algorithm.train.StepSamples;
import org.estafette.algorithm.train.StepSource;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Blocks;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.estafette.training.monitor.RoundLoss;
import org.jspecify.annotations.Nullable;

/**
 * Has the engine take a worker's steps with AdamW or Muon. Parameters and moments stay on its
 * device, and only the end of a round waits for it. In overlapped rounds, a GPU copies its
 * parameters beside the steps, and another thread does the arithmetic.
 */
final class TorchTrainer implements LocalTrainer {
  private final Replica replica;
  private final long dimension;
  private final StepSource<StepInput> source;
  private final int batchSize;
  private final TrainerOptions options;
  private final Device cpu;
  private final RoundTally tally = new RoundTally();
  private final RoundLoss shown = new RoundLoss(System::nanoTime);
  private final FigureTally figures = new FigureTally();

  private final ExecutorService background =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("engine-vectors").daemon().factory());

  private final Runnable worked;
  private final RoundBase base = new RoundBase();

  /** Holds a base that is not leased. */
  private @Nullable Float32Vector ownStart;

  /** Carries vectors from and to the engine, in shared memory if possible. */
  private @Nullable Float32Vector transit;

  private boolean sharesMemory;

  /** Whether an overlapped round still lacks its base, so that its start is in {@link #transit}. */
  private boolean startInTransit;

  /** Whether no step has followed that start. */
  private boolean startIsCurrent;

  /** The fragment that the latest base changes; null for all parameters. */
  private @Nullable Blocks changed;

  private int shard;
  private long shardStep;

  /**
   * @param replica has its optimizer, and is closed with this
   * @param batchSize the samples of a whole step
   * @param worked is told of each round that has ended
   */
  TorchTrainer(
      Replica replica,
      long dimension,
      StepSource<StepInput> source,
      int batchSize,
      TrainerOptions options,
      Device cpu,
      Runnable worked) {
    this.worked = worked;
    this.replica = replica;
    this.dimension = dimension;
    this.source = source;
    this.batchSize = batchSize;
    this.options = options;
    this.cpu = cpu;
  }

  /** Allocates the vector for overlap now, in shared memory, which speeds up all exchanges. */
  void expectOverlap() {
    transit = replica.share(dimension);
    sharesMemory = transit != null;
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
    setOwnBase(parameters);
    put(ownStart());
  }

  @Override
  public void loadShared(Lease parameters) {
    if (!(parameters.vector() instanceof Float32Vector vector)) {
      load(parameters.vector());
      return;
    }
    base.set(parameters);
    put(vector);
  }

  private void setOwnBase(FlatVector parameters) {
    base.set(Lease.unpooled(ownStart()));
    ownStart().copyFrom(parameters);
  }

  private void put(Float32Vector start) {
    startInTransit = false;
    startIsCurrent = false;
    if (sharesMemory) {
      transit().copyFrom(start);
    }
    replica.put(sharesMemory ? transit() : start);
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
    shown.begin();
    figures.clear();
    StepSamples first = StepSamples.firstOf(order, batchSize);
    source.beginRound(first.firstAfter(order.steps()));
    IntStream.Builder termsOfSteps = IntStream.builder();
    int taken = 0;
    long tokens = 0;
    long counted = 0;
    double rates = 0;
    double rate = Double.NaN;

    for (; taken < order.steps() && !interrupted.getAsBoolean(); taken++) {
      StepSource.Step<StepInput> step = source.next(first.after(taken));
      figures.add(step.figures());
      rate = options.learningRate().at(order, taken);
      int terms = step.terms();
      if (terms > 0) {
        shown.add(replica.step(step.input(), rate, shown.asks()), terms);
        termsOfSteps.add(terms);
      }
      tokens += step.tokens();
      counted += terms;
      rates += rate;
      tally.set(taken + 1, tokens, shown.exactFor(counted), shown.mean(), rate);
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
            counted,
            Coverage.ALL,
            Map.of())
        .withFigures(figures.means());
  }

  @Override
  public void awaitSteps() {
    replica.flush();
  }

  @Override
  public TrainedRound soFar() {
    return tally.round(Double.NaN).withFigures(figures.means());
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    Float32Vector delta = inFloat32(into);
    Float32Vector now = sharesMemory && !startInTransit ? transit() : delta;
    replica.get(now);
    delta.difference(start(), now);
    finish(delta, into, shard, shardStep);
  }

  @Override
  public PendingCopy startPseudoGradient(FlatVector into) {
    Float32Vector delta = inFloat32(into);
    int ofShard = shard;
    long fromStep = shardStep;
    Lease difference = fetchEnd(null, () -> Lease.unpooled(delta));
    return new BackgroundCopy(
        background,
        () -> {
          try (difference) {
            replica.awaitCopy();
            finish((Float32Vector) difference.vector(), into, ofShard, fromStep);
          }
        });
  }

  @Override
  public Push startPush(Supplier<Lease> leases) {
    boolean lazy = base.isLazy();
    int ofShard = shard;
    long fromStep = shardStep;
    Lease delta = fetchEnd(sharesMemory ? base.fragment() : null, leases);
    worked.run();
    BackgroundCopy copy =
        new BackgroundCopy(
            background,
            () -> {
              replica.awaitCopy();
              if (!lazy) {
                finish((Float32Vector) delta.vector(), delta.vector(), ofShard, fromStep);
              }
            });
    return new Push(delta, copy, copy.done());
  }

  /** An overlapped round follows and starts from the current parameters, so they are kept. */
  private Lease fetchEnd(@Nullable Blocks fragment, Supplier<Lease> leases) {
    if (startInTransit) {
      setOwnBase(transit());
    }
    Float32Vector end = transit();
    fetchStart(fragment);
    return base.difference(end, fragment, leases);
  }

  private Float32Vector inFloat32(FlatVector into) {
    return into instanceof Float32Vector vector ? vector : Float32Vector.allocate(dimension);
  }

  private void finish(Float32Vector delta, FlatVector into, int ofShard, long fromStep) {
    if (options.preparation() != null) {
      options
          .preparation()
          .prepare(cpu, new DeviceVector(delta.address(), dimension), ofShard, fromStep);
    }
    if (!(into instanceof Float32Vector)) {
      into.copyFrom(delta);
    }
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    if (base.isLazy() && sharesMemory && !startInTransit) {
      replica.get(transit());
      worked.run();
      return base.difference(transit(), null, leases);
    }
    Lease delta = LocalTrainer.super.finishRound(leases);
    base.close();
    return delta;
  }

  @Override
  public void startOverlap() {
    if (!startIsCurrent) {
      base.close();
      fetchStart(null);
    }
  }

  private void fetchStart(@Nullable Blocks fragment) {
    replica.startGet(transit(), fragment);
    startInTransit = true;
    startIsCurrent = true;
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    startIsCurrent = false;
    changed = null;
    return new BackgroundCopy(
        background,
        () -> {
          ownStart().copyFrom(x);
          base.move(Lease.unpooled(ownStart()), transit(), transit());
        });
  }

  @Override
  public PendingCopy startSharedBaseUpload(Lease x) {
    startIsCurrent = false;
    changed = base.changed(x);
    Runnable move = () -> base.move(x, transit(), transit());
    if (changed == null) {
      return new BackgroundCopy(background, move);
    }
    move.run(); // Beside the steps, a fragment would come a whole step later.
    return PendingCopy.DONE;
  }

  @Override
  public void endOverlap() {
    replica.add(transit(), changed);
    startInTransit = false;
  }

  /** Waits until the engine has finished with it. */
  private Float32Vector transit() {
    replica.awaitCopy();
    if (transit == null) {
      transit = Float32Vector.allocate(dimension);
    }
    return transit;
  }

  private Float32Vector start() {
    if (startInTransit) {
      return transit();
    }
    return Objects.requireNonNullElseGet(base.vector(), this::ownStart);
  }

  private Float32Vector ownStart() {
    if (ownStart == null) {
      ownStart = Float32Vector.allocate(dimension);
    }
    return ownStart;
  }

  @Override
  public TrainerState state() {
    return stateIn(Float32Vector.allocate(dimension), Float32Vector.allocate(dimension));
  }

  @Override
  public TrainerState stateReusing(TrainerState former) {
    return stateIn(inFloat32(former.moments().get(0)), inFloat32(former.moments().get(1)));
  }

  private TrainerState stateIn(Float32Vector first, Float32Vector second) {
    replica.getMoment(0, first);
    return new TrainerState(replica.getMoment(1, second), List.of(first, second));
  }

  @Override
  public void restore(TrainerState state) {
    Require.argument(
        state.moments().size() == 2, "state with %s moments (expected 2)", state.moments().size());
    Float32Vector moment = Float32Vector.allocate(dimension);
    for (int i = 0; i < 2; i++) {
      moment.copyFrom(state.moments().get(i));
      replica.putMoment(i, moment, state.optimizerStep());
    }
    Pages.release(moment);
  }

  @Override
  public void close() {
    background.close(); // Its work may use memory that the replica unmaps.
    base.close();
    replica.close();
  }
}
