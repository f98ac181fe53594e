package org.estafette.training.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.RoundBase;
import org.estafette.algorithm.train.RoundStart;
import org.estafette.algorithm.train.RoundTally;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.device.PendingCopy;
import org.estafette.memory.Blocks;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.platform.Platform;
import org.estafette.training.monitor.RoundLoss;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delegates a worker's local steps to a process, one at a time, so that pauses, faults and
 * slowdowns apply to it as to any other worker. Work on vectors that can wait is done while the
 * process is in a step. A user's script has code after its loop, which needs the run's model rather
 * than its own.
 */
public final class ProcessTrainer implements LocalTrainer {
  /** The only logger whose warnings also reach the screen; see estafette-logback.xml. */
  private static final Logger WARNINGS = LoggerFactory.getLogger("org.estafette.script");

  /** A step may take this multiple of the longest earlier step, plus five timeouts. */
  private static final double LONGEST_STEP_FACTOR = 20;

  /** Timeouts allowed for the first step, which may compile the model. */
  private static final double FIRST_STEP_TIMEOUTS = 30;

  /** Timeouts allowed for the code after the loop, which may save or evaluate the model. */
  private static final double AFTER_LOOP_TIMEOUTS = 30;

  private static final Map<String, Integer> READ = Map.of("vector", SharedVectors.IN);
  private static final Map<String, Integer> WRITE = Map.of("vector", SharedVectors.OUT);

  private final JoinedProcess process;
  private final SharedVectors vectors;
  private final TrainerPlan plan;
  private final RoundTally tally = new RoundTally();
  private final RoundLoss shown = new RoundLoss(System::nanoTime);
  private final OwnParameters own = new OwnParameters();
  private final Consumer<JsonNode> state;
  private final Float32Vector in;
  private final Float32Vector out;
  private final @Nullable Device cpu;

  private final RoundBase base = new RoundBase();

  /** The fragment that the latest base changes; null for all parameters. */
  private @Nullable Blocks changed;

  /** Holds the base of an overlapped round if that is not leased. */
  private @Nullable Float32Vector overlapBase;

  private @Nullable Deferred deferred;
  private boolean diverged;
  private boolean last;
  private OptionalLong outOfData = OptionalLong.empty();
  private double longestStep;
  private LoopContact run = LoopContact.NONE;

  /** Null until the script has begun a loop. */
  private @Nullable ScriptLoop loop;

  private long scheduleSteps;
  private LearningRate schedule;
  private boolean stopsRun;
  private boolean evaluates = true;
  private String warning = "";
  private double allBatches;
  private long allTokens;
  private int shard;
  private long shardStep;

  /** The position in the shard after the last round; negative before the first. */
  private long reached = -1;

  /**
   * @param process has mapped its vectors
   * @param state receives the state that the process wants saved
   */
  ProcessTrainer(
      JoinedProcess process, SharedVectors vectors, TrainerPlan plan, Consumer<JsonNode> state) {
    this.process = process;
    this.vectors = vectors;
    this.plan = plan;
    this.state = state;
    this.in = vectors.get(SharedVectors.IN);
    this.out = vectors.get(SharedVectors.OUT);
    base.set(Lease.unpooled(in));
    vectors.beforeClosing(base::close);
    this.schedule = plan.schedule().apply(0);
    this.cpu = plan.preparation() == null ? null : Devices.open("cpu");
  }

  @Override
  public long dimension() {
    return in.length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  @Override
  public void load(FlatVector parameters) {
    if (last) {
      throw finished();
    }
    base.set(Lease.unpooled(in));
    if (parameters instanceof Float32Vector v) {
      // The process reads a part while the next one is copied.
      boolean reading = false;
      for (VectorParts.Part part : process.parts()) {
        List<Float32Vector> from = part.of(v);
        List<Float32Vector> to = part.of(in);
        for (int i = 0; i < to.size(); i++) {
          to.get(i).copyFrom(from.get(i));
        }
        if (reading) {
          process.answer(Double.POSITIVE_INFINITY);
        }
        process.send("read", read(part.command()));
        reading = true;
      }
      process.answer(Double.POSITIVE_INFINITY);
    } else {
      in.copyFrom(parameters);
      process.ask("read", read(Map.of()));
    }
  }

  @Override
  public void loadShared(Lease parameters) {
    load(parameters.vector());
    if (parameters instanceof RoundStart) {
      base.set(parameters);
    }
  }

  private Map<String, Object> read(Map<String, Integer> part) {
    Map<String, Object> read = new LinkedHashMap<>(part);
    read.put("vector", SharedVectors.IN);
    if (diverged) {
      read.put("diverged", true);
      diverged = false;
    }
    return read;
  }

  @Override
  public TrainedRound soFar() {
    return tally.round(Double.NaN);
  }

  @Override
  public TrainedRound train(TrainOrder order, BooleanSupplier interrupted) {
    own.forget();
    shard = order.shard();
    shardStep = order.shardStep();
    // A script trains on each batch once, so rounds that were skipped must not skip any.
    long from =
        plan.queued() ? position() : plan.skipsRounds() && reached >= 0 ? reached : shardStep;
    schedule = plan.schedule().apply(scheduleSteps);
    long tokens = 0;
    int taken = 0;
    double rates = 0;
    tally.set(0, 0, Double.NaN, Double.NaN);
    shown.begin();
    while (taken < order.steps() && !last && !interrupted.getAsBoolean()) {
      double rate = schedule.at(order, taken);
      JsonNode answer = step(order, taken, from + taken);
      noteEnd(answer);
      if (!last) {
        int steps = Math.clamp(answer.path("steps").asInt(1), 1, order.steps() - taken);
        tokens += answer.path("tokens").asLong();
        rates += steps * rate;
        taken += steps;
        shown.add(answer.path("loss").asDouble(Double.NaN), steps);
        tally.set(taken, tokens, shown.exactFor(tokens), shown.mean(), rate);
      }
    }
    reached = from + taken;
    JsonNode report = process.ask("losses", Map.of());
    if (report.path("state").isObject()) {
      state.accept(report.path("state"));
    }
    warning = report.path("warning").asText();
    evaluates = report.path("evaluates").asBoolean(true);
    if (!exiting()) {
      showWarning();
    }
    // If the parameters are finite, a step without a loss has done no harm.
    boolean finite = report.path("finite").asBoolean();
    double sum = 0;
    double newest = Double.NaN;
    int counted = 0;
    for (JsonNode loss : report.path("losses")) {
      if (loss.isNumber() || !finite) {
        newest = loss.isNumber() ? loss.doubleValue() : Double.NaN;
        sum += newest;
        counted++;
      }
    }
    int losses = report.path("losses").size();
    if (losses != taken) {
      throw process.failed(
          "reported " + losses + " losses for " + taken + " steps (expected one for each)");
    }
    if (taken > 0) {
      diverged = !Double.isFinite(sum);
      allBatches += taken * order.share();
      allTokens += tokens;
      plan.trained().measured(allBatches, allTokens);
      if (!exiting()) {
        process.worked(taken);
      }
    }
    return new TrainedRound(
        taken,
        tokens,
        counted == 0 ? Double.NaN : sum / counted,
        newest,
        rates,
        report.path("rate").asDouble(Double.NaN),
        report.path("norm").asDouble(Double.NaN),
        taken > 0 && counted == 0,
        tokens,
        Coverage.ALL,
        Map.of());
  }

  /** A script that exits is warned only if it does not fail, or the warning would mislead. */
  private void showWarning() {
    if (!warning.isEmpty()) {
      WARNINGS.warn("{} warns: {}", process, warning);
    }
    warning = "";
  }

  /** The steps that this worker and its predecessors have taken. */
  private long position() {
    return reached >= 0 ? reached : run.place().map(LoopContact.Place::steps).orElse(0L);
  }

  private void noteEnd(JsonNode answer) {
    last = answer.path("last").asBoolean();
    stopsRun = last && answer.path("stop").asBoolean();
    outOfData =
        last && answer.path("wait").isIntegralNumber()
            ? OptionalLong.of(answer.path("wait").asLong())
            : OptionalLong.empty();
  }

  /** Says whom to tell of the script's loops. Call it before the first round. */
  public void connect(LoopContact contact) {
    run = contact;
  }

  /** Whether a script that is out of data has asked to end the whole run. */
  public boolean stopsRun() {
    return stopsRun;
  }

  /** Whether the script asks for the run's model at the end of its loop. */
  public boolean wantsModel() {
    return process.request().wantsModel();
  }

  /** Asks the script for the parameters that it has made. Any thread may use the result. */
  public InitialParameters ownParameters() {
    process.ask("write", WRITE);
    return own.areIn(out);
  }

  /** How many epochs the script has ended, if it is out of data and waits for the model. */
  public OptionalLong outOfData() {
    return outOfData;
  }

  /** Whether the script has left its loop. */
  public boolean isAtEnd() {
    return last;
  }

  /** Whether the script is ending, and takes no more models. */
  private boolean exiting() {
    return last && outOfData.isEmpty();
  }

  /**
   * Gives the model to a script whose loop is over, and waits until it begins another loop.
   *
   * @throws ProcessFailure an orderly one if the script ends instead
   */
  public void release(FlatVector model) {
    if (!exiting()) {
      deferred = null;
      in.copyFrom(model);
      process.ask("read", read(Map.of()));
      awaitCodeAfterLoop();
    }
    if (exiting()) {
      throw finished();
    }
  }

  /** A script has left on purpose only if its exit status says so too. */
  private ProcessFailure finished() {
    process.awaitExit();
    return ProcessFailure.left(process + " has finished");
  }

  private void awaitCodeAfterLoop() {
    ScriptLoop before = loop;
    try {
      process.send("idle", plan.queued() ? place(position()) : Map.of());
      noteEnd(answer(Double.POSITIVE_INFINITY, Map::of));
      if (exiting()) {
        process.allowAtEnd(AFTER_LOOP_TIMEOUTS * plan.timeout());
        process.awaitExit();
      }
    } catch (ProcessFailure e) {
      // Another process would fail there too, but after a single epoch it may have more to train.
      boolean trainedAll = before != null && before.kind() == ScriptLoop.Kind.WHOLE;
      throw process.failedByItself() ? e.withRetries(trainedAll ? 0 : 1) : e;
    }
  }

  /**
   * Gives the script the run's final model, and waits for its end; only {@link #close} may follow.
   *
   * @param interrupted whether the run was stopped before it had finished
   * @throws ProcessFailure if the code after the script's loop fails
   */
  public void finish(FlatVector model, boolean interrupted) {
    if (exiting()) {
      throw finished();
    }
    deferred = null;
    in.copyFrom(model);
    JsonNode answer =
        process.ask(
            "read", Map.of("vector", SharedVectors.IN, "final", true, "interrupted", interrupted));
    if (answer.path("stays").asBoolean()) {
      process.allowAtEnd(AFTER_LOOP_TIMEOUTS * plan.timeout());
    }
    process.awaitExit();
  }

  private Map<String, Object> place(long at) {
    Map<String, Object> place = new LinkedHashMap<>();
    int slot = run.place().map(LoopContact.Place::slot).orElse(0);
    place.put("shard", plan.queued() ? slot % plan.shards() : shard);
    place.put("shards", plan.shards());
    place.put("at", at);
    if (plan.queued()) {
      place.put("units", Loop.UNITS);
    }
    return place;
  }

  private JsonNode step(TrainOrder order, int taken, long at) {
    Supplier<Map<String, Object>> rate =
        () -> Map.of("rate", schedule.at(order, taken) / plan.highestRate());
    Map<String, Object> step = place(at);
    step.putAll(rate.get());
    if (plan.queued()) {
      Work work = new Work(order.steps(), order.share());
      Samples left = Samples.of(order.shardStep(), work, Loop.UNITS).after(taken);
      step.put("first", left.first());
      step.put("count", left.ofStep());
      step.put("left", left.steps());
      step.put("progress", order.scheduleStep() + taken * order.scheduleStride());
    }
    double buffers = plan.buffers().factor(order);
    if (buffers < 1) {
      step.put("buffers", buffers);
    }
    if (shown.asks()) {
      step.put("tell", true);
    }
    long began = System.nanoTime();
    process.send("step", step);
    finishDeferred();
    JsonNode answer = answer(stepTimeout(), rate);
    longestStep = Math.max(longestStep, (System.nanoTime() - began) / 1e9);
    if (loop == null && !answer.path("last").asBoolean()) {
      loop = ScriptLoop.UNTOLD;
      var _ = run.begin(ScriptLoop.UNTOLD);
    }
    return answer;
  }

  /**
   * Waits for the answer to a command. Before it, the script may begin any number of loops.
   *
   * @param anew the fields of the command that depend on the loop
   */
  private JsonNode answer(double seconds, Supplier<Map<String, Object>> anew) {
    JsonNode answer = process.answer(seconds);
    while (answer.path("loop").isObject()) {
      ScriptLoop begun;
      try {
        begun = ScriptLoop.read(answer.path("loop"));
      } catch (IllegalArgumentException e) {
        throw process.failed(
            "begins a loop of the kind "
                + answer.path("loop").path("kind")
                + " (expected own, finite, endless, repeated, epoch or whole)");
      }
      loop = begun;
      LoopAnswer reply = run.begin(begun);
      scheduleSteps = reply.scheduleSteps();
      schedule = plan.schedule().apply(scheduleSteps);
      Map<String, Object> command = reply.command();
      command.putAll(anew.get());
      process.send("loop", command);
      answer = process.answer(seconds);
    }
    return answer;
  }

  /** Seconds after which a step counts as hung. */
  private double stepTimeout() {
    if (process.request().interactive()) {
      return Double.POSITIVE_INFINITY;
    }
    return longestStep == 0
        ? FIRST_STEP_TIMEOUTS * plan.timeout()
        : 5 * plan.timeout() + LONGEST_STEP_FACTOR * longestStep;
  }

  @Override
  public void pseudoGradient(FlatVector into) {
    finishDeferred();
    if (!(into instanceof Float32Vector v)) {
      startPseudoGradient(into).await();
      return;
    }
    // The process writes a part while the previous one is subtracted.
    VectorParts.@Nullable Part before = null;
    for (VectorParts.Part part : process.parts()) {
      Map<String, Integer> write = new LinkedHashMap<>(part.command());
      write.put("vector", SharedVectors.OUT);
      process.send("write", write);
      if (before != null) {
        subtract(before, v);
      }
      process.answer(Double.POSITIVE_INFINITY);
      before = part;
    }
    if (before != null) {
      subtract(before, v);
    }
    prepare(v, shard, shardStep);
    awaitExitIfOver();
  }

  /** The round of a script that then fails must not be pushed. */
  private void awaitExitIfOver() {
    if (exiting()) {
      process.awaitExit();
      showWarning();
    }
  }

  @Override
  public Lease finishRound(Supplier<Lease> leases) {
    finishDeferred();
    if (base.isLazy()) {
      process.ask("write", WRITE);
      awaitExitIfOver();
      return base.difference(out, null, leases);
    }
    Lease delta = LocalTrainer.super.finishRound(leases);
    base.close();
    return delta;
  }

  @Override
  public Push startPush(Supplier<Lease> leases) {
    finishDeferred();
    Blocks fragment = process.takesFragments() ? base.fragment() : null;
    process.ask("write", in(fragment, WRITE));
    boolean lazy = base.isLazy();
    Lease delta = base.difference(out, fragment, leases);
    if (lazy) {
      return new Push(delta, PendingCopy.DONE);
    }
    int ofShard = shard;
    long ofStep = shardStep;
    CompletableFuture<Void> done = new CompletableFuture<>();
    PendingCopy copy =
        defer(() -> {
          prepare(delta.vector(), ofShard, ofStep);
          done.complete(null);
        });
    return new Push(delta, copy, done);
  }

  private static Map<String, Object> in(@Nullable Blocks fragment, Map<String, ?> command) {
    Map<String, Object> limited = new LinkedHashMap<>(command);
    if (fragment != null) {
      limited.put("fragment", fragment.describe());
    }
    return limited;
  }

  private Float32Vector start() {
    return Objects.requireNonNull(base.vector(), "the round has ended");
  }

  private void subtract(VectorParts.Part part, Float32Vector into) {
    List<Float32Vector> delta = part.of(into);
    List<Float32Vector> from = part.of(start());
    List<Float32Vector> now = part.of(out);
    for (int i = 0; i < delta.size(); i++) {
      delta.get(i).difference(from.get(i), now.get(i));
    }
  }

  private void prepare(FlatVector push, int ofShard, long ofStep) {
    if (plan.preparation() != null && cpu != null && push instanceof Float32Vector v) {
      plan.preparation().prepare(cpu, new DeviceVector(v.address(), v.length()), ofShard, ofStep);
    }
  }

  @Override
  public PendingCopy startPseudoGradient(FlatVector into) {
    finishDeferred();
    process.ask("write", WRITE);
    int ofShard = shard;
    long ofStep = shardStep;
    return defer(() -> {
      into.difference(start(), out);
      prepare(into, ofShard, ofStep);
    });
  }

  @Override
  public void startOverlap() {
    // The process has written the parameters y that the round starts from: endOverlap() needs them.
  }

  @Override
  public PendingCopy startBaseUpload(FlatVector x) {
    finishDeferred();
    changed = null;
    return defer(() -> {
      if (overlapBase == null) {
        overlapBase = Float32Vector.allocate(in.length());
      }
      overlapBase.copyFrom(x);
      base.move(Lease.unpooled(overlapBase), out, in);
    });
  }

  @Override
  public PendingCopy startSharedBaseUpload(Lease x) {
    finishDeferred();
    changed = base.changed(x);
    PendingCopy move = defer(() -> base.move(x, out, in));
    if (changed != null) {
      move.await(); // Beside the steps, a fragment would come a whole step later.
    }
    return move;
  }

  @Override
  public void endOverlap() {
    finishDeferred();
    process.ask("add", in(changed, READ));
  }

  /** Evaluates parameters on the process's validation data; null if it has none. */
  @Override
  public @Nullable Score evaluate(FlatVector parameters) {
    if (exiting() || (!evaluates && !last)) {
      return null; // That spares a third shared vector.
    }
    Float32Vector evaluated = vectors.evaluated();
    if (evaluated == null) {
      throw new IllegalStateException(
          Platform.current().sharedMemory().name()
              + " has no room for the parameters to validate (expected room for three models for"
              + " each process; enlarge it, or set evaluation.every = 1)");
    }
    evaluated.copyFrom(parameters);
    JsonNode answer = process.ask("evaluate", Map.of("vector", SharedVectors.EVALUATED));
    if (answer.has("failed")) {
      throw new IllegalStateException(process + ": " + answer.path("failed").asText());
    }
    if (!answer.has("loss")) {
      return null;
    }
    JsonNode accuracy = answer.path("accuracy");
    double loss = answer.path("loss").asDouble(Double.NaN);
    return accuracy.isNumber() ? new Score(loss, accuracy.doubleValue()) : Score.of(loss);
  }

  /** The process keeps its optimizer's state itself. */
  @Override
  public TrainerState state() {
    return new TrainerState(0, List.of());
  }

  @Override
  public void restore(TrainerState saved) {
    throw new IllegalStateException(
        "a process keeps its own optimizer state (expected a method without moments)");
  }

  @Override
  public void close() {
    own.forget();
    deferred = null;
    base.close();
    if (cpu != null) {
      cpu.close();
    }
    process.close();
  }

  private PendingCopy defer(Runnable work) {
    Deferred d = new Deferred(work);
    deferred = d;
    return d;
  }

  private void finishDeferred() {
    if (deferred != null) {
      deferred.await();
    }
  }

  /** Work on vectors that is done during the next step, or when it is awaited. */
  private final class Deferred implements PendingCopy {
    private @Nullable Runnable work;

    Deferred(Runnable work) {
      this.work = work;
    }

    @Override
    public void await() {
      Runnable due = work;
      if (due != null) {
        work = null;
        deferred = null;
        due.run();
      }
    }

    @Override
    public boolean arrived() {
      return work == null;
    }

    /** Cancels the work: at a run's end the shared memory may be gone already. */
    @Override
    public void close() {
      work = null;
      if (deferred == this) {
        deferred = null;
      }
    }
  }
}
