package org.estafette.algorithm.train;

import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.SampleBatches;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Trains a model on a device. The parameters, the gradient and the moments are one contiguous
 * vector each; together with the model's activations they form one arena, allocated before the
 * first step. Steps allocate nothing, and the same orders give the same bits.
 *
 * <p>A GPU keeps the round's initial parameters there, too. The CPU reads {@linkplain #loadShared
 * shared} ones in place, and {@linkplain #finishRound frees a large gradient} before it writes Δ.
 *
 * <p>A step's loss is the mean over the {@linkplain Model#terms terms} of all its batches, however
 * they are divided among them. A step without any is skipped.
 */
public final class DeviceTrainer implements LocalTrainer {
  private final Device device;
  private final Model model;
  private final Dataset data;
  private final TrainerOptions options;
  private final int batchSize;
  private final Batch batch;
  private final TrainerMemory memory;
  private final DeviceVector parameters;
  private final DeviceVector gradient;
  private final DeviceVector[] moments;
  private final DeviceLosses losses;
  private final InnerOptimizer.Step step;
  private final Uncovered uncovered;

  /** Buffer for asynchronous copies: first Δ to the host, then x to the device. */
  private final @Nullable DeviceVector transfer;

  private @Nullable CurriculumBatches adaptive;

  /** Null if the steps are taken on batches. */
  private @Nullable StepSource<StepLoss> source;

  private long optimizerStep;

  /** The position in the data at which the round began. */
  private int shard;

  private long shardStep;
  private StepSamples firstStep = new StepSamples(0, 0, 1);

  /** Whether the gradient vector holds the result of an optimizer's own exchange, in place of Δ. */
  private boolean answered;

  private double gradientNorm;
  private final RoundTally tally = new RoundTally();
  private final FigureTally figures = new FigureTally();

  /**
   * Allocates the arena; the parameters are zero until {@link #load}.
   *
   * @param model used by this trainer only, and closed with it, even if this throws
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  public DeviceTrainer(
      Device device, Model model, Dataset data, int batchSize, TrainerOptions options) {
    this(device, model, data, batchSize, options, false);
  }

  /**
   * Allocates the arena; the parameters are zero until {@link #load}.
   *
   * @param model used by this trainer only, and closed with it, even if this throws
   * @param asynchronous whether to copy Δ and the parameters asynchronously during steps, which
   *     takes one more vector. Otherwise {@link #endOverlap} must follow {@link #startBaseUpload}
   *     before the next step
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  public DeviceTrainer(
      Device device,
      Model model,
      Dataset data,
      int batchSize,
      TrainerOptions options,
      boolean asynchronous) {
    this.device = device;
    this.model = model;
    this.data = data;
    this.options = options;
    this.batchSize = batchSize;
    try {
      checkExamples(model, data);
      this.uncovered = new Uncovered(device, model);
      this.batch = data.newBatch(batchSize);
      this.memory =
          new TrainerMemory(device, model, TrainerVectors.of(device, model, options, asynchronous));
    } catch (RuntimeException | Error e) {
      model.close();
      throw e;
    }
    this.parameters = memory.parameters;
    this.gradient = memory.gradient;
    this.moments = memory.moments;
    this.transfer = memory.transfer;
    this.losses =
        new DeviceLosses(
            device, model, data, batchSize, batch, parameters, gradient, options.clipNorm());
    this.step =
        options
            .optimizer()
            .on(device, model.layout(), parameters, gradient, moments, memory.work, losses);
  }

  /**
   * What a trainer with these arguments allocates at construction. On the CPU that excludes the
   * round's initial parameters, which are shared or copied on {@link #load}. Allocates nothing.
   */
  public static Footprint footprint(
      String holder, Device device, Model model, TrainerOptions options, boolean asynchronous) {
    return TrainerVectors.of(device, model, options, asynchronous).footprint(holder);
  }

  /**
   * Checks that a model can be trained on whole examples, if the data consists of them.
   *
   * @throws IllegalArgumentException if it cannot
   */
  public static void checkExamples(Model model, Dataset data) {
    if (data instanceof ExampleDataset && !model.readsExamples()) {
      throw new IllegalArgumentException(
          "the data consists of examples, such as chats, and "
              + model.getClass().getName()
              + " can neither keep them apart nor leave tokens out of its loss (expected a model"
              + " whose readsExamples() is true): use a built-in language model, or plain text");
    }
  }

  /**
   * Takes the training batches from another source than the dataset's own, and transforms them.
   *
   * @param batches must be {@link SampleBatches} if orders name parts of steps
   * @param seed for the transform's random choices
   */
  public void trainOn(BatchSource batches, DataTransform transform, long seed) {
    long key = CounterRandom.key(CounterRandom.key("data transform"), seed);
    adaptive = batches instanceof CurriculumBatches chosen ? chosen : null;
    losses.readFrom((into, ofShard, number) -> {
      batches.fill(into, ofShard, number);
      transform.apply(into, CounterRandom.key(key, ofShard, number), model, parameters);
    });
  }

  /** Takes the steps on these losses, and not on batches. Validation keeps the model's own. */
  public void trainOn(StepSource<StepLoss> steps) {
    source = steps;
  }

  @Override
  public long dimension() {
    return parameters.length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  /**
   * The parameters that it trains on a shard: the model's {@linkplain Model#coverage(int)
   * coverage}.
   */
  public Coverage coverage(int ofShard) {
    return uncovered.coverage(ofShard);
  }

  /** The current parameters on the device, for evaluation and sampling between rounds. */
  public DeviceVector parameters() {
    return parameters;
  }

  /** The model without the loss that wraps it, for sampling between rounds. */
  public Model model() {
    return model instanceof LossModel wrapped ? wrapped.model() : model;
  }

  @Override
  public void load(FlatVector from) {
    checkLength("parameters", from);
    device.upload(inFloat32(from), parameters);
    memory.copyStart(parameters);
  }

  @Override
  public void loadShared(Lease from) {
    if (memory.onHost() && from.vector() instanceof Float32Vector f) {
      checkLength("parameters", f);
      device.upload(f, parameters);
      memory.shareStart(from);
    } else {
      load(from.vector());
    }
  }

  /** The vector itself if it is float32, or else a copy that is valid until the next call. */
  private Float32Vector inFloat32(FlatVector vector) {
    if (vector instanceof Float32Vector f) {
      return f;
    }
    memory.exchange().copyFrom(vector);
    return memory.exchange();
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    TrainedRound exchanged = beginRound(order, interrupted);
    if (exchanged != null) {
      return exchanged;
    }
    TrainedRound round = takeSteps(order, 0, order.steps(), interrupted);
    endRound(round.counted() == 0 ? 0 : round.meanLoss());
    return round;
  }

  /**
   * Begins a round. Returns its result if the optimizer has run it on its own; otherwise null, and
   * {@link #takeSteps} must follow.
   */
  public @Nullable TrainedRound beginRound(TrainOrder order, BooleanSupplier interrupted) {
    if (options.resetEachRound() && order.phase() == 0) {
      resetOptimizer();
    }
    shard = order.shard();
    uncovered.select(shard);
    shardStep = order.shardStep();
    gradientNorm = Double.NaN;
    tally.set(0, 0, Double.NaN, Double.NaN);
    figures.clear();
    firstStep = StepSamples.firstOf(dividesSteps() ? order : order.withShare(1), batchSize);
    losses.begin(firstStep);
    if (source != null) {
      source.beginRound(firstStep.firstAfter(order.steps()));
    }
    if (order.phase() == 0) {
      showStart(order, interrupted);
    }
    TrainedRound exchanged = step.exchange(order);
    answered = exchanged != null;
    if (exchanged != null) {
      resetIfDiverged(exchanged.meanLoss());
      return withTokens(exchanged);
    }
    if (order.phase() > 0) {
      startOverlap(); // The optimizer has replaced the phase's input with parameters.
    }
    step.beginRound();
    return null;
  }

  private boolean dividesSteps() {
    return model.acceptsSmallerBatches() && allowsParts(options.optimizer());
  }

  /** Whether an optimizer can step on a part of a batch. One that reads batches itself cannot. */
  public static boolean allowsParts(InnerOptimizer optimizer) {
    return !optimizer.choosesGradients() && !(optimizer instanceof EstimatedGradients);
  }

  /** Trains on the round's batches {@code from} … {@code to} − 1, which are whole steps. */
  public TrainedRound takeSteps(TrainOrder order, int from, int to, BooleanSupplier interrupted) {
    double sum = 0;
    double last = Double.NaN;
    long tokens = 0;
    long counted = 0;
    int taken = from;
    double rates = 0;
    double rate = Double.NaN;
    int since = from;
    long ofStep = 0;
    while (taken < to && !interrupted.getAsBoolean()) {
      losses.next(firstStep.firstAfter(taken));
      double loss;
      int terms;
      if (source == null) {
        loss = step.estimates() ? step.lossAndGradient(optimizerStep + 1) : losses.gradient();
        Batch used = losses.evaluated();
        terms = model.terms(used);
        tokens += model.readsExamples() ? used.unpadded() : used.tokens();
        figures.add(model, terms);
      } else {
        StepSource.Step<StepLoss> next = source.next(firstStep.after(taken));
        loss = next.input().lossAndGradient(parameters, gradient);
        terms = next.terms();
        tokens += next.tokens();
        figures.add(next.figures());
      }
      last = terms > 0 ? loss : last;
      sum += weight(terms) * loss;
      counted += terms;
      ofStep += terms;
      taken++;
      if (endsStep(order, taken)) {
        takeMean(taken - since, terms, ofStep);
        losses.merged(taken - since);
        since = taken;
        rate = options.learningRate().at(order, taken - 1);
        if (ofStep > 0) {
          step(rate, taken == order.steps());
        }
        ofStep = 0;
        rates += rate;
      } else {
        device.axpy((float) weight(terms), gradient, Objects.requireNonNull(memory.sum));
      }
      tally.set(taken, tokens, counted, sum / weight(counted), rate);
    }
    if (since < taken) {
      device.fill(Objects.requireNonNull(memory.sum), 0); // Interrupted within a step.
    }
    boolean noLoss = taken > from && counted == 0;
    return new TrainedRound(
        taken - from,
        tokens,
        sum / weight(counted),
        last,
        rates,
        rate,
        gradientNorm,
        noLoss,
        counted,
        uncovered.coverage(),
        figures.means());
  }

  /** Ends a round after its last step; {@code loss} is the round's mean loss. */
  public void endRound(double loss) {
    step.endRound();
    if (adaptive != null) {
      adaptive.endRound(device, parameters);
    }
    restoreUncovered();
    resetIfDiverged(loss);
  }

  /** The count of the round's batches at the first optimizer step after {@code batches}. */
  public int endOfStep(TrainOrder order, int batches) {
    int end = batches + 1;
    while (!endsStep(order, end)) {
      end++;
    }
    return end;
  }

  /** Shows the round's first parameters to the loss and the batches that depend on them. */
  private void showStart(TrainOrder order, BooleanSupplier interrupted) {
    if (model instanceof LossModel loss) {
      loss.beginRound(parameters);
    }
    if (adaptive != null) {
      adaptive.beginRound(order, device, model, parameters, interrupted);
    }
  }

  @Override
  public TrainedRound soFar() {
    return tally.round(gradientNorm).withFigures(figures.means());
  }

  /** The weight of that many terms of the loss, where a batch in which all tokens count has 1. */
  private double weight(long terms) {
    return (double) terms / batch.tokens();
  }

  /** Adds the tokens of its batches to a round that the optimizer has taken on its own. */
  private TrainedRound withTokens(TrainedRound round) {
    if (!model.readsExamples()) {
      long tokens = (long) round.steps() * batch.tokens();
      return round.withTokens(tokens, tokens);
    }
    long tokens = 0;
    long counted = 0;
    for (int s = 0; s < round.steps(); s++) {
      Batch read = losses.read(shardStep + s);
      tokens += read.unpadded();
      counted += model.terms(read);
    }
    return round.withTokens(tokens, counted);
  }

  /** Resets the moments after NaN or infinity, which would corrupt all later rounds. */
  private void resetIfDiverged(double losses) {
    boolean finite = Double.isFinite(losses) && Double.isFinite(device.squaredNorm(parameters));
    for (DeviceVector moment : moments) {
      finite = finite && Double.isFinite(device.squaredNorm(moment));
    }
    if (!finite) {
      resetOptimizer();
    }
  }

  /** Whether an optimizer step is due after this many batches of the round. */
  private boolean endsStep(TrainOrder order, int batches) {
    int steps = options.steps() == 0 ? order.steps() : Math.min(options.steps(), order.steps());
    return (long) batches * steps / order.steps() > (batches - 1L) * steps / order.steps();
  }

  /**
   * gradient ← the weighted mean of the batches' gradients since the last optimizer step.
   *
   * @param terms the loss terms of the last batch
   * @param all the loss terms of all the batches
   */
  private void takeMean(int batches, int terms, long all) {
    if (batches > 1 && all > 0) {
      DeviceVector others = Objects.requireNonNull(memory.sum);
      if (terms != batch.tokens()) {
        device.scale(gradient, (float) weight(terms));
      }
      device.axpy(1, others, gradient);
      device.scale(gradient, 1 / (float) weight(all));
      device.fill(others, 0);
    }
  }

  /**
   * Takes a step along the gradient.
   *
   * @param measured whether the gradient's norm is wanted even if nothing is clipped
   */
  private void step(double rate, boolean measured) {
    uncovered.clear(gradient);
    double gradientScale = 1;
    if (measured || options.clipNorm() > 0) {
      gradientNorm = Math.sqrt(device.squaredNorm(gradient));
      gradientScale = TrainerOptions.clipped(options.clipNorm(), gradientNorm);
    }
    optimizerStep++;
    step.apply(rate, optimizerStep, gradientScale);
    restoreUncovered();
  }

  private void restoreUncovered() {
    if (!uncovered.isEmpty()) {
      uncovered.copy(memory.start(), parameters);
    }
  }

  /** Sets the inner optimizer's moments and counters to zero, between two rounds. */
  public void resetOptimizer() {
    optimizerStep = 0;
    for (DeviceVector moment : moments) {
      device.fill(moment, 0);
    }
    Arrays.fill(step.numbers(), 0);
  }

  /** Mean loss over the first validation batches. */
  public double validate(long batches) {
    return score(batches).loss();
  }

  /**
   * Mean loss over the first validation batches, and accuracy if the model classifies. Only full
   * batches count, unless the data fills none.
   */
  public Score score(long batches) {
    return new ValidationPass(model, data, batch, parameters).score(batches);
  }

  /** As {@link #score}, but with enough batches it covers every token or row exactly once. */
  public Measurement measure(long batches) {
    return new ValidationPass(model, data, batch, parameters).measure(batches);
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    checkLength("into", into);
    Float32Vector target = into instanceof Float32Vector f ? f : memory.exchange();
    if (memory.onHost()) {
      difference(TrainerMemory.inPlace(target));
      Reference.reachabilityFence(target);
    } else {
      // The gradient's memory is free between steps.
      difference(gradient);
      device.download(gradient, target);
    }
    if (!(into instanceof Float32Vector)) {
      into.copyFrom(target);
    }
  }

  /**
   * Frees the gradient's pages before Δ is written to a vector of its own. Δ cannot share the
   * gradient's vector, because a push may still be under way, or wait to be resent, when the next
   * round writes gradients.
   */
  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    if (!answered) {
      memory.release(gradient);
    }
    Lease delta = LocalTrainer.super.finishRound(leases);
    memory.dropSharedStart();
    return delta;
  }

  @Override
  public PendingCopy startPseudoGradient(FlatVector into) {
    if (transfer == null || !(into instanceof Float32Vector f)) {
      pseudoGradient(into);
      return PendingCopy.DONE;
    }
    checkLength("into", into);
    difference(transfer);
    return device.startDownload(transfer, f);
  }

  /** Writes Δ as it is to be sent. */
  private void difference(DeviceVector into) {
    if (!answered) {
      device.subtract(into, memory.start(), parameters);
    } else if (!into.equals(gradient)) {
      device.copy(gradient, into);
    }
    // The end of an overlap may have left rounding errors in the uncovered parameters.
    uncovered.clear(into);
    if (options.preparation() != null) {
      options.preparation().prepare(device, into, shard, shardStep);
    }
  }

  @Override
  public void startOverlap() {
    memory.copyStart(parameters);
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    checkLength("parameters", x);
    if (x instanceof Float32Vector f) {
      return device.startUpload(f, newBase());
    }
    device.upload(inFloat32(x), newBase());
    return PendingCopy.DONE;
  }

  /** Without a copy buffer, the gradient's memory serves, which is free between steps. */
  private DeviceVector newBase() {
    return transfer == null ? gradient : transfer;
  }

  @Override
  public void endOverlap() {
    DeviceVector shift = memory.ownStart();
    device.subtract(shift, newBase(), memory.start());
    device.axpy(1, shift, parameters);
    memory.copyStart(newBase());
  }

  @Override
  public TrainerState state() {
    List<FlatVector> copies = new ArrayList<>();
    for (DeviceVector moment : moments) {
      Float32Vector copy = Float32Vector.allocate(moment.length());
      device.download(moment, copy);
      copies.add(copy);
    }
    return TrainerState.of(optimizerStep, copies, step);
  }

  @Override
  public TrainerState stateReusing(TrainerState former) {
    for (int i = 0; i < moments.length; i++) {
      device.download(moments[i], (Float32Vector) former.moments().get(i));
    }
    return TrainerState.of(optimizerStep, former.moments(), step);
  }

  @Override
  public TrainerState liveState() {
    if (!memory.onHost()) {
      return state();
    }
    List<FlatVector> views =
        Arrays.stream(moments)
            .<FlatVector>map(m -> Objects.requireNonNull(device.onHost(m)))
            .toList();
    return TrainerState.of(optimizerStep, views, step);
  }

  @Override
  public void restore(TrainerState state) {
    if (state.moments().size() != moments.length) {
      throw new IllegalArgumentException(
          Texts.format(
              "state with %d moments (expected %d for %s)",
              state.moments().size(), moments.length, options.optimizer()));
    }
    for (FlatVector moment : state.moments()) {
      checkLength("moment", moment);
    }
    for (int i = 0; i < moments.length; i++) {
      device.upload(inFloat32(state.moments().get(i)), moments[i]);
    }
    state.restoreNumbers(step);
    optimizerStep = state.optimizerStep();
  }

  private void checkLength(String name, FlatVector v) {
    if (v.length() != parameters.length()) {
      throw new IllegalArgumentException(
          name + ": length=" + v.length() + " (expected " + parameters.length() + ")");
    }
  }

  @Override
  public void close() {
    if (adaptive != null) {
      adaptive.close();
    }
    model.close();
    memory.close();
  }
}
