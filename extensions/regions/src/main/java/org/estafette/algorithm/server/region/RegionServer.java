package org.estafette.algorithm.server.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.ServingWorker;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The server of a region, as in HALoS (ICML 2025): it receives its workers' pushes over fast links,
 * and is itself a worker of the global server over a slow one. No worker waits for the slow link.
 *
 * <pre>
 * push Δ of a worker:        x ← outer(x, Δ)
 * K of them since the merge: u = b − x is pushed to the global server
 * its answer x̄ arrives:      x ← (1 − α)·x + α·x̄;  b ← x
 * </pre>
 *
 * Pushes that arrive while u is in flight stay in the region. The global server sees a region as
 * one worker: if the region's server dies, its replacement starts from the global model, and
 * unpushed progress is lost like a worker's round.
 */
public final class RegionServer implements ServingWorker {
  private static final String TIMER = "region-";

  private final ServerWorker upstream;
  private final ParameterServer region;
  private final Plan plan;
  private final FlatVector base;
  private final List<Message> early = new ArrayList<>();
  private final Progress progress = new Progress();
  private long generation;
  private boolean begun;

  /**
   * The round assigned by the global server; null while its push is in flight, or if there is none.
   */
  private @Nullable TrainOrder order;

  private long round;

  /** When {@link #progress} was last reset. */
  private double countedFrom;

  /** Pushes since the last merge. */
  private int pushes;

  /** Position in the schedule, and the region's local steps, at the last merge. */
  private double scheduleStep;

  private double scheduleStride = 1;
  private long stepsAtMerge;

  /** Steps that former servers of the region have taken on each of its shards. */
  private long stepsBefore;

  private boolean flushing;

  /** Whether a push to the global server is unanswered. */
  private boolean inFlight;

  /**
   * How a region exchanges with the global server.
   *
   * @param pushes K, the number of worker pushes after which the region pushes
   * @param merge α in [0, 1], the share of the global model in the merged one
   * @param shards run-wide numbers of the shards in the region's {@link ServerPlan}
   * @param continues whether the global server gives each region a shard of its own, whose progress
   *     then tells a replacement how far into the data its predecessors have got
   */
  public record Plan(int pushes, double merge, int[] shards, boolean continues) {

    public Plan {
      shards = shards.clone();
      Require.argument(
          pushes >= 1 && merge >= 0 && merge <= 1,
          "region: pushes=%s, merge=%s (expected >= 1, 0 … 1)",
          pushes,
          merge);
    }
  }

  /**
   * Local steps that the global server assigns to a region: half of the region's share of the
   * remaining budget, since the number taken while a push is in flight is not known in advance.
   * Unused steps return to the budget.
   *
   * @param budget of the run
   * @param minSteps K·H, the steps of a region's round, excluding those taken in transit
   */
  public record Steps(long budget, int regions, int minSteps) implements LocalSteps {
    @Override
    public int fastest() {
      return minSteps;
    }

    @Override
    public int steps(double speed, double fastestSpeed) {
      return minSteps;
    }

    @Override
    public int steps(double speed, double fastestSpeed, double done) {
      return Math.clamp((long) ((1 - done) * budget / (2 * regions)), minSteps, 1 << 30);
    }

    @Override
    public String reason(boolean measured) {
      return "a share of the remaining budget";
    }
  }

  /** The workers' progress since the last push to the global server. */
  private static final class Progress {
    long steps;
    long tokens;
    long counted;
    double loss;
    double lastLoss;

    void add(RoundReport report) {
      steps += report.steps();
      tokens += report.tokens();
      if (report.counted() > 0) {
        counted += report.counted();
        loss += report.counted() * report.meanLoss();
        lastLoss = report.meanLoss();
      }
    }

    /** Returns the progress as one round of at most the assigned steps, and resets it. */
    TrainedRound drain(int maxSteps) {
      TrainedRound all =
          new TrainedRound(
              (int) Math.min(steps, maxSteps),
              tokens,
              loss / counted,
              lastLoss,
              Double.NaN,
              Double.NaN,
              Double.NaN,
              counted == 0,
              counted,
              Coverage.ALL,
              Map.of());
      steps = 0;
      counted = 0;
      tokens = 0;
      loss = 0;
      return all;
    }
  }

  /**
   * A server of a region.
   *
   * @param upstream its role as a worker of the global server; wrap it in an {@code EncodingWorker}
   *     to compress what crosses the slow link
   * @param region for its own workers. Its parameters are overwritten, and its budget should have
   *     no limit
   */
  public RegionServer(ServerWorker upstream, ParameterServer region, Plan plan) {
    if (plan.shards().length != region.plan().shardSizes().length) {
      throw new IllegalArgumentException(
          Texts.format(
              "region: shards=%s (expected %s, as in its server's plan)",
              plan.shards().length, region.plan().shardSizes().length));
    }
    this.upstream = upstream;
    this.region = region;
    this.plan = plan;
    this.base = region.parameters().precision().zeros(region.parameters().length());
  }

  /**
   * Prepares to leave: ignores the workers from now on, and pushes their progress without waiting
   * for K pushes. What they did while a push was in flight is not pushed.
   */
  public void flush(double at, Effects effects) {
    flushing = true;
    push(at, effects);
  }

  /** Whether {@link #flush} was called, and the global server has answered all that it will get. */
  public boolean flushed() {
    return flushing && !inFlight;
  }

  /** The region's parameters x; read between events only. */
  public FlatVector parameters() {
    return region.parameters();
  }

  @Override
  public void on(Event event, Effects effects) {
    Effects toWorkers = new RegionEffects(effects);
    switch (event) {
      case Event.Started e -> {
        generation = e.view().generation();
        region.on(e, toWorkers);
        toUpstream(e, effects);
      }
      case Event.PeersChanged e -> {
        boolean newServer = e.view().generation() > generation;
        generation = e.view().generation();
        // The region's workers see the new generation too, and will pull again.
        region.on(newServer ? new Event.Started(e.view(), e.at()) : e, toWorkers);
        toUpstream(e, effects);
      }
      case Event.Received e -> received(e, effects, toWorkers);
      case Event.TimerFired e -> {
        if (e.timer().startsWith(TIMER)) {
          String own = e.timer().substring(TIMER.length());
          region.on(new Event.TimerFired(own, e.at()), toWorkers);
        } else {
          toUpstream(e, effects);
        }
      }
      case Event.Rejected e -> region.on(e, toWorkers);
      case Event.RoundTrained e -> e.delta().close();
      case Event.RoundDropped e -> {}
    }
    push(event.at(), effects);
  }

  private void received(Event.Received e, Effects effects, Effects toWorkers) {
    if (e.message() instanceof GlobalModel) {
      toUpstream(e, effects);
    } else if (flushing) {
      if (e.message() instanceof Update update) {
        update.discard();
      }
    } else if (begun) {
      region.on(e, toWorkers);
    } else {
      early.add(e.message()); // There are no parameters to answer with.
    }
  }

  private void toUpstream(Event event, Effects effects) {
    UpstreamEffects own = new UpstreamEffects(effects, event.at());
    upstream.on(event, own);
    if (!own.loaded) {
      return;
    }
    if (order == null) {
      region.endWork(); // The whole budget is assigned.
    } else {
      region.resumeWork();
    }
    boolean first = !begun;
    begun = true;
    Effects toWorkers = new RegionEffects(effects);
    if (first) {
      early.forEach(m -> region.on(new Event.Received(m, event.at()), toWorkers));
      early.clear();
    } else {
      region.wake(event.at(), toWorkers);
    }
  }

  /** Pushes to the global server when its round is done. */
  private void push(double at, Effects effects) {
    TrainOrder assigned = order;
    if (assigned == null
        || progress.steps == 0
        || !flushing && pushes < plan.pushes() && progress.steps < assigned.steps()) {
      return;
    }
    if (flushing && pushes == 0) {
      return; // Nothing has changed since the merge: the steps go back to the budget.
    }
    order = null;
    inFlight = true;
    Lease update = effects.lease();
    update.vector().difference(base, region.parameters());
    double seconds = at - countedFrom;
    countedFrom = at;
    toUpstream(
        new Event.RoundTrained(round, progress.drain(assigned.steps()), seconds, update, false, at),
        effects);
  }

  private void merge(FlatVector global) {
    FlatVector x = region.parameters();
    if (begun && x.isFinite()) {
      x.scale(1 - plan.merge());
      x.axpy(plan.merge(), global);
    } else {
      x.copyFrom(global);
    }
    base.copyFrom(x);
    region.parametersChanged();
    pushes = 0;
  }

  private final class UpstreamEffects extends ForwardingEffects {
    private final double now;
    private boolean loaded;

    UpstreamEffects(Effects to, double now) {
      super(to);
      this.now = now;
    }

    @Override
    public void load(FlatVector parameters) {
      loaded = true;
      inFlight = false;
      merge(parameters);
    }

    @Override
    public void train(long number, TrainOrder assigned) {
      if (round == 0 && plan.continues()) {
        stepsBefore = assigned.shardStep() / plan.shards().length;
      }
      round = number;
      order = assigned;
      if (progress.steps == 0) {
        countedFrom = now;
      }
      scheduleStep = assigned.scheduleStep();
      scheduleStride = assigned.scheduleStride();
      stepsAtMerge = region.stepsDone();
    }

    /** A region always keeps training while its push is in flight. */
    @Override
    public void train(long number, TrainOrder assigned, TrainOrder overlapped) {
      train(number, assigned);
    }

    @Override
    public void giveUp(String why) {}
  }

  private final class RegionEffects extends ForwardingEffects {
    RegionEffects(Effects to) {
      super(to);
    }

    @Override
    public void send(PeerId to, Message message) {
      super.send(to, message instanceof GlobalModel model ? toGlobal(model) : message);
    }

    @Override
    public void decided(Decision decision) {
      if (decision instanceof Decision.Applied a) {
        pushes++;
        progress.add(a.report());
      }
      super.decided(decision);
    }

    @Override
    public void setTimer(String timer, double seconds) {
      super.setTimer(TIMER + timer, seconds);
    }

    @Override
    public void cancelTimer(String timer) {
      super.cancelTimer(TIMER + timer);
    }
  }

  /** The region's server counts only its own steps and shards. */
  private GlobalModel toGlobal(GlobalModel model) {
    Assignment assigned = model.assignment();
    if (assigned == null) {
      return model;
    }
    TrainOrder overlapped = assigned.overlapped();
    return new GlobalModel(
        model.header(),
        model.parameters(),
        model.answers(),
        model.outcome(),
        new Assignment(
            assigned.round(),
            toGlobal(assigned.order()),
            assigned.reason(),
            overlapped == null ? null : toGlobal(overlapped),
            null),
        model.base());
  }

  private TrainOrder toGlobal(TrainOrder own) {
    boolean perShard = region.plan().schedule() == ServerPlan.ScheduleScope.SHARD;
    return new TrainOrder(
        own.steps(),
        plan.shards()[own.shard()],
        stepsBefore + own.shardStep(),
        perShard
            ? stepsBefore + own.scheduleStep()
            : scheduleStep + (own.scheduleStep() - stepsAtMerge) * scheduleStride,
        perShard ? own.scheduleStride() : own.scheduleStride() * scheduleStride,
        own.phase(),
        1);
  }

  /** The upstream worker's state; the region's own parameters are not part of it. */
  @Override
  public WorkerState state() {
    return upstream.state();
  }

  @Override
  public void restore(WorkerState state) {
    upstream.restore(state);
  }

  /** Always false: the region's workers always have rounds in progress. */
  @Override
  public boolean atRest() {
    return false;
  }

  @Override
  public void close() {
    for (Message message : early) {
      if (message instanceof Update update) {
        update.discard();
      }
    }
    early.clear();
    upstream.close();
    region.close();
  }
}
