package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.DoubleFunction;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.actor.record.AnswerShares;
import org.estafette.actor.record.BytesPerToken;
import org.estafette.actor.record.DiscardedWork;
import org.estafette.actor.record.Exchanges;
import org.estafette.actor.record.FindingKind;
import org.estafette.actor.record.FineTuneResult;
import org.estafette.actor.record.Pushes;
import org.estafette.actor.record.Staleness;
import org.estafette.actor.record.TaskScore;
import org.estafette.actor.record.TaskScores;
import org.estafette.actor.record.Verdict;
import org.estafette.actor.record.WorkerLosses;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.train.Figures;
import org.estafette.device.DeviceUse;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultKind;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.ShareText;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.WorkerMachine;
import org.jspecify.annotations.Nullable;

/**
 * Counts what happens in a run, from the decisions of its server or the reports of its workers, and
 * writes the metrics: a line for each push or round, for each worker that joins or leaves, and a
 * progress point for each hundredth of the run. Fed by one thread; {@link #now} may be called by
 * any.
 */
public final class RunMonitor {
  private static final int POINTS = 100;

  /** More rounds than a worker needs to leave quarantine, or the guard to adapt to new norms. */
  private static final int MAX_DIVERGED_ROUNDS = 30;

  private static final double MIN_DIVERGED_SECONDS = 10;

  private final Consumer<Metric> log;
  private final List<Consumer<Metric>> subscribers = new CopyOnWriteArrayList<>();
  private final PushCounts counts = new PushCounts();
  private final ExchangeCounts exchanges = new ExchangeCounts();
  private final Throughput throughput = new Throughput();
  private final ParticipantTracker participants = new ParticipantTracker();
  private final TelemetryCollector telemetry = new TelemetryCollector();
  private final OpenRounds openRounds = new OpenRounds();
  private final WorkerMachines machines = new WorkerMachines();
  private final OtherDataSteps otherData = new OtherDataSteps();
  private final WorkGaps gaps = new WorkGaps();
  private final LossWatch lossWatch = new LossWatch();
  private final LastingFindings findings = new LastingFindings();
  private final WorkerDoubts doubts = new WorkerDoubts(machines);
  private final Forecast forecast = new Forecast(this::isLocal);
  private final Newest<PeerId> departed = new Newest<>(Newest.DEPARTED, this::forget);
  private long budgetTokens;
  private boolean budgetEstimated;
  private volatile long plannedTokens;
  private double loss = Double.NaN;
  private double lossBeforeResume = Double.NaN;
  private @Nullable Score validation;
  private @Nullable Score ofCore;
  private long tokens;
  private long localSteps;
  private long version;
  private long nextPoint;

  /** Rounds that diverged since the last push that was applied, by worker. */
  private final Map<PeerId, Integer> diverged = new HashMap<>();

  /** Moving averages of the training loss, by worker. */
  private final Map<String, Double> losses = new HashMap<>();

  /** The steps that have counted since the start or the last resume, by worker. */
  private final Map<PeerId, Long> workerSteps = new ConcurrentHashMap<>();

  private @Nullable DoubleSupplier privacy;

  private double firstDivergedAt;
  private double lastDivergedAt;

  private long pushBytes;
  private long answerBytes;
  private double startsAt;
  private double trainedBefore;
  private double beganAt = Double.NaN;
  private long tokensBefore;
  private boolean awaitsUntrained;
  private DoubleFunction<Optional<Verdict.Finding>> guessing = _ -> Optional.empty();
  private boolean warnedOfGuessing;
  private boolean leftOutFigures;
  private @Nullable RewardTracker rewards;
  private Optional<ShareTracker> shares = Optional.empty();

  /** Points that wait for that of the untrained model. */
  private final List<Metric.ProgressPoint> heldBack = new ArrayList<>();

  private volatile @Nullable FineTuneResult fineTune;
  private final Activity activity = new Activity();
  private volatile Snapshot snapshot;

  /**
   * A run's counts at one moment.
   *
   * @param seconds of the newest decision, since the run began, without pauses
   * @param trainLoss moving average over rounds; NaN before the first
   * @param workers live workers
   * @param restarts workers that have returned after a loss
   * @param telemetry the newest; null if there is none
   * @param epsilon privacy budget spent so far; null without differential privacy
   * @param unpushed steps that the other counts lack; null if none were reported
   */
  public record Snapshot(
      double seconds,
      Start start,
      long tokens,
      long budgetTokens,
      long localSteps,
      double trainLoss,
      Validated validated,
      long version,
      int workers,
      int restarts,
      Updates updates,
      @Nullable Telemetry telemetry,
      @Nullable Double epsilon,
      @Nullable UnpushedSteps unpushed) {
    /**
     * Where this part of the run began, which is not at zero after a resume.
     *
     * @param beganAt when the first round was assigned, on the scale of the seconds; NaN before
     *     that
     * @param tokensBefore tokens trained before the resume, which do not count towards the
     *     throughput
     * @param trainedBefore training seconds before the resume
     */
    public record Start(double beganAt, long tokensBefore, double trainedBefore) {}

    /**
     * The results of validation.
     *
     * @param validationLoss the newest; null before the first
     * @param validationAccuracy the newest; null before the first, and if the model is not a
     *     classifier
     * @param core the newest score of the model's core; null if there is none
     * @param rewarded null unless the run learns from rewards
     */
    public record Validated(
        @Nullable Double validationLoss,
        @Nullable Double validationAccuracy,
        @Nullable Score core,
        @Nullable Rewarded rewarded) {}

    /**
     * Of a run with rewards.
     *
     * @param heldOut the newest score; null before the first
     */
    public record Rewarded(int answersPerStep, @Nullable TaskScore heldOut) {}

    /** The answers so far, with the newest score; null without rewards. */
    public @Nullable RewardProgress rewards() {
      Rewarded r = validated.rewarded();
      return r == null
          ? null
          : new RewardProgress(localSteps * r.answersPerStep(), r.heldOut(), List.of());
    }

    /**
     * What became of the workers' rounds.
     *
     * @param exchanges of a run without a server; null with a server
     * @param wasted training in discarded rounds; null if there was none
     */
    public record Updates(
        Pushes pushes,
        Staleness staleness,
        @Nullable Exchanges exchanges,
        @Nullable DiscardedWork wasted) {}

    /** The counts as they would be if all reported steps were pushed now; for display only. */
    public Snapshot withUnpushed() {
      return unpushed == null
          ? this
          : new Snapshot(
              Math.max(seconds, unpushed.at()),
              start,
              tokens + unpushed.tokens(),
              budgetTokens,
              localSteps + unpushed.steps(),
              validated.rewarded() != null
                  ? Double.NaN
                  : LossAverage.afterRound(
                      trainLoss, unpushed.meanLoss(), unpushed.tokens(), budgetTokens),
              validated,
              version,
              workers,
              restarts,
              updates,
              telemetry,
              epsilon,
              null);
    }

    /** Training seconds including those before a resume, if known. */
    public double totalSeconds() {
      return start.trainedBefore() + trainingSeconds();
    }

    /** Mean throughput including the time before a resume, if known. */
    public double totalTokensPerSecond() {
      double total = totalSeconds();
      return start.trainedBefore() > 0 && total > 0 ? tokens / total : tokensPerSecond();
    }

    /** Seconds from the first assigned round to the newest decision. */
    public double trainingSeconds() {
      return Double.isNaN(start.beganAt()) ? 0 : seconds - start.beganAt();
    }

    /** Mean throughput since the start or the last resume. */
    public double tokensPerSecond() {
      return trainingSeconds() > 0 ? (tokens - start.tokensBefore()) / trainingSeconds() : 0;
    }

    /**
     * The counts as a progress line.
     *
     * @param at seconds to show
     * @param isNew whether the validation is new
     */
    public Metric.ProgressPoint point(double at, boolean isNew) {
      RewardProgress rewards = rewards();
      return point(
          at,
          isNew,
          tokensPerSecond(),
          null,
          isNew || rewards == null ? rewards : rewards.with(null));
    }

    private Metric.ProgressPoint point(
        double at,
        boolean isNew,
        double rate,
        @Nullable Validation result,
        @Nullable RewardProgress rewards) {
      FineTuneResult fineTune = result == null ? null : result.fineTune();
      return new Metric.ProgressPoint(
          at,
          tokens,
          localSteps,
          trainLoss,
          isNew ? validated.validationLoss() : null,
          isNew ? validated.validationAccuracy() : null,
          rate,
          version,
          workers,
          updates.pushes(),
          updates.staleness(),
          updates.exchanges(),
          telemetry,
          result == null ? null : result.sample(),
          epsilon,
          result == null ? null : result.question(),
          isNew ? loss(validated.core()) : null,
          fineTune == null ? null : fineTune.score(),
          rewards);
    }
  }

  /**
   * @param budgetTokens length of the run
   * @param log receives the metrics
   */
  public RunMonitor(long budgetTokens, Consumer<Metric> log) {
    this.budgetTokens = budgetTokens;
    this.plannedTokens = budgetTokens;
    this.log = log;
    this.nextPoint = Math.max(1, budgetTokens / POINTS);
    this.snapshot = takeSnapshot(0);
  }

  /**
   * Subscribes to all later metrics; each is delivered after it was logged. Call this from the
   * thread that feeds the monitor.
   */
  public void follow(Consumer<Metric> subscriber) {
    subscribers.add(subscriber);
  }

  /**
   * Reports answers and scores in place of losses, since GRPO's loss is near 0 for any model.
   *
   * @param latest some answers of this process's latest step
   */
  public void reportRewards(int answersPerStep, Supplier<List<RewardedAnswer>> latest) {
    rewards = new RewardTracker(answersPerStep, latest);
    shares = Optional.of(new ShareTracker(answersPerStep, machines));
    forecast.expectSpeedUp();
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /**
   * Notes each machine's share of the answers, if the run has rewards and there is news.
   *
   * @param whyUnused empty for a worker that is of use
   */
  public void reviewMachines(double at, Function<PeerId, String> whyUnused) {
    shares
        .flatMap(s -> s.review(at, whyUnused))
        .map(news -> EventTopic.MACHINES.text(ShareText.lines(news, "the answers now")))
        .ifPresent(text -> event(at, Metric.RunKind.NOTE, text));
  }

  /** A node on that host could not start a worker. */
  public void failedToJoin(String host, String why) {
    shares.ifPresent(s -> s.failed(host, why));
  }

  /** Null without rewards. */
  @Nullable AnswerShares answerShares() {
    return shares.map(s -> s.total(snapshot.start().beganAt())).orElse(null);
  }

  private void write(Metric given) {
    Metric metric =
        rewards != null && given instanceof Metric.PushRecord push ? push.withoutLoss() : given;
    log.accept(metric);
    for (Consumer<Metric> subscriber : subscribers) {
      subscriber.accept(metric);
    }
  }

  /** Continues the counters of a resumed run; call this before {@link #resume}. */
  public void restoreCounters(SavedCounters saved) {
    startsAt = saved.seconds();
    trainedBefore = saved.trainingSeconds();
    counts.resume(saved);
    otherData.restore(saved.otherDataSteps());
    gaps.restore(saved.gaps());
    participants.resume(saved.restarts());
    exchanges.resume(saved.exchanges());
    doubts.restore(saved.doubts() == null ? List.of() : saved.doubts());
    snapshot = takeSnapshot(startsAt);
  }

  /** Shows this training loss until a round is counted, which may never be after a failover. */
  public void restoreLoss(double last) {
    lossBeforeResume = last;
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /** The counters to save in a checkpoint. */
  public SavedCounters counters() {
    Snapshot s = snapshot;
    return new SavedCounters(
        s.seconds(),
        s.totalSeconds(),
        s.updates().pushes().with(null), // Reset on resume; unknown to older releases.
        s.updates().staleness(),
        s.restarts(),
        s.updates().exchanges(),
        s.updates().wasted(),
        doubts.lasting(),
        otherData.byHost(),
        gaps.lasting());
  }

  /** Changes the length of the run. */
  public void budget(long newTokens) {
    budgetTokens = newTokens;
    plannedTokens = newTokens;
    nextPoint = Math.min(nextPoint, tokens + Math.max(1, newTokens / POINTS));
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /** The length that the user was told, which the end of the run does not correct. */
  public long plannedTokens() {
    return plannedTokens;
  }

  /** An event that concerns the run as a whole. */
  public void event(double at, Metric.RunKind kind, String text) {
    if (kind == Metric.RunKind.STOPPING) {
      shares.ifPresent(ShareTracker::end);
    }
    write(new Metric.RunEvent(at, kind, text));
  }

  /** A fault has begun, taken effect or ended. */
  public void fault(double at, FaultEvent event) {
    PeerId who = FaultKind.named(event.fault()).stream().findFirst().orElse(null);
    write(
        new Metric.FaultRecord(
            at,
            event.id(),
            FaultKind.of(event.fault()).word(),
            who == null ? null : who.toString(),
            event.phase().word(),
            event.text(),
            event.met()));
  }

  /**
   * Sets the cause of a departure that is about to be reported.
   *
   * @param orderly whether the worker left on purpose
   */
  public void departs(PeerId worker, String cause, boolean orderly) {
    participants.departs(worker, cause, orderly);
    departed.add(worker); // One that never asked for a round is not reported.
  }

  /** A worker that is about to leave may join again without that counting as a restart. */
  public void expectBack(PeerId worker) {
    participants.expectBack(worker);
  }

  /** Continues the progress of a resumed run. */
  public void resume(long tokens, long localSteps, long version) {
    this.tokens = tokens;
    this.localSteps = localSteps;
    this.version = version;
    this.tokensBefore = tokens;
    this.nextPoint = tokens + Math.max(1, budgetTokens / POINTS);
    snapshot = takeSnapshot(startsAt);
  }

  /** The run continues from an earlier version, and the training since then is wasted. */
  public void goBack(double at, long toTokens, long toSteps, long toVersion) {
    if (toSteps < localSteps) {
      counts.wasted(Math.clamp(localSteps - toSteps, 0, Integer.MAX_VALUE), tokens - toTokens);
    }
    tokens = toTokens;
    localSteps = toSteps;
    version = toVersion;
    tokensBefore = Math.min(tokensBefore, tokens);
    nextPoint = tokens + Math.max(1, budgetTokens / POINTS);
    throughput.clear();
    snapshot = takeSnapshot(at);
  }

  /**
   * The same for a run without a server, if its last mean lacks rounds; returns whether it does.
   */
  public boolean goBackToMean(double at, PeerProgress mean) {
    long lost = localSteps - mean.steps();
    if (lost > 0) {
      event(
          at,
          Metric.RunKind.NOTE,
          EventTopic.WARNING.text(
              String.format(
                  Locale.ROOT,
                  "the workers' latest rounds are not in their last mean, so the run goes back from"
                      + " step %,d to step %,d",
                  localSteps,
                  mean.steps())));
      goBack(at, mean.tokens(), mean.steps(), mean.rounds());
    }
    return lost > 0;
  }

  /** Marks a worker from before the resume as still live. */
  public void present(PeerId worker) {
    participants.present(worker);
    shares.ifPresent(s -> s.present(worker));
  }

  /** Records a decision of the server or, in a run without a server, of a worker. */
  public void decided(double at, Decision decision) {
    recordLoss(decision);
    warnIfDiverging(at);
    gaps.decided(decision);
    openRounds.decided(decision);
    doubts.decided(decision);
    shares.ifPresent(s -> s.decided(at, decision));
    switch (decision) {
      case Decision.Applied a -> applied(at, a);
      case Decision.Refused r -> {
        counts.refused(r.reason().key());
        if (r.reason().badTraining() || r.reason() == Refusal.QUARANTINED) {
          firstDivergedAt = diverged.isEmpty() ? at : firstDivergedAt;
          lastDivergedAt = at;
          diverged.merge(r.header().sender(), 1, Integer::sum);
        }
        write(DecisionMetrics.of(at, r));
      }
      case Decision.Joined j -> {
        departed.remove(j.worker());
        workerSteps.putIfAbsent(j.worker(), 0L);
        forecast.left(at, j.worker()); // An earlier incarnation, if any.
        write(participants.joined(at, j).on(machines.machine(j.worker())));
      }
      case Decision.Left l -> {
        telemetry.left(l.worker());
        forecast.left(at, l.worker());
        Metric.WorkerEvent left = participants.left(at, l);
        if (left != null) {
          write(left.on(machines.machine(l.worker())));
        }
        departed.add(l.worker());
      }
      case Decision.Finished f -> {
        budgetTokens = budgetEstimated ? f.tokens() : budgetTokens;
        point(at);
      }
      case Decision.Assigned a -> beginIfFirst(at);
      case Decision.Mixed m -> mixed(at, m);
      case Decision.Rewired r -> {
        // A worker's first neighbours are not a change.
        if (exchanges.rewired(r)) {
          write(DecisionMetrics.of(at, r));
        }
      }
      case Decision.Quarantined q ->
          write(DecisionMetrics.of(at, q).on(machines.machine(q.worker())));
      case Decision.Released r -> write(DecisionMetrics.of(at, r).on(machines.machine(r.worker())));
      case Decision.Wasted w -> {
        counts.wasted(w.steps(), w.tokens());
        write(DecisionMetrics.of(at, w));
      }
      case Decision.Outlier o -> write(DecisionMetrics.of(at, o).on(machines.machine(o.worker())));
      case Decision.RoundClosed r -> {}
    }
    snapshot = takeSnapshot(at);
  }

  /** A region's server has applied a push, which the run counts when the region pushes. */
  public void appliedInRegion(double at, Decision.Applied a) {
    recordLoss(a);
    gaps.decided(a);
    openRounds.decided(a);
    shares.ifPresent(s -> s.decided(at, a));
    otherData.count(machines.machine(a.header().sender()), a.report().steps());
    doubts.appliedInRegion(a.header().sender(), version);
    diverged.clear();
    write(DecisionMetrics.of(at, a));
  }

  /** Records a remark on a worker. */
  public void note(double at, PeerId worker, String text) {
    write(
        new Metric.WorkerEvent(at, worker.toString(), Metric.Kind.NOTE, text)
            .on(machines.machine(worker)));
  }

  /** Records what a region's server has found about one of its workers. */
  public void noted(Metric.WorkerEvent event) {
    doubts.noted(event);
    write(event);
  }

  private void forget(PeerId worker) {
    participants.forget(worker);
    machines.forget(worker);
    doubts.forget(worker);
    shares.ifPresent(s -> s.forget(worker));
    exchanges.forget(worker);
    diverged.remove(worker);
    workerSteps.remove(worker);
    synchronized (losses) {
      losses.remove(worker.toString());
    }
  }

  private void applied(double at, Decision.Applied a) {
    count(at, a.header().sender(), a.report());
    version = a.version();
    diverged.clear();
    counts.applied(a.staleness(), a.merged());
    write(DecisionMetrics.of(at, a));
    if (tokens >= nextPoint) {
      point(at);
    }
  }

  /**
   * A worker's round in a run without a server, where the version counts the rounds of all workers.
   */
  private void mixed(double at, Decision.Mixed m) {
    count(at, m.worker(), m.report());
    version++;
    counts.applied(0, false);
    exchanges.mixed(m);
    write(DecisionMetrics.of(at, m));
    if (tokens >= nextPoint) {
      point(at);
    }
  }

  private void count(double at, PeerId worker, RoundReport round) {
    tokens += round.tokens();
    localSteps += round.steps();
    workerSteps.merge(worker, (long) round.steps(), Long::sum);
    if (!worker.isRegion()) {
      otherData.count(machines.machine(worker), round.steps());
    }
    forecast.trained(at, worker, round.tokens(), openRounds.tokens(worker));
  }

  private void recordLoss(Decision decision) {
    if (rewards != null) {
      return;
    }
    switch (decision) {
      case Decision.Applied a when a.header().sender().isRegion() -> {
        // Its workers have reported these losses, except perhaps in a message that is still under
        // way.
        if (Double.isNaN(loss) && Double.isFinite(a.report().meanLoss())) {
          loss = a.report().meanLoss();
        }
      }
      case Decision.Applied a -> recordLoss(a.header().sender(), a.header().round(), a.report());
      case Decision.Mixed m -> recordLoss(m.worker(), m.round(), m.report());
      default -> {}
    }
  }

  private void recordLoss(PeerId worker, long round, RoundReport report) {
    double last = openRounds.finalLoss(worker, round, report, budgetTokens);
    if (!Double.isFinite(last)) {
      return; // The round diverged. It is counted, but would make the moving average NaN for ever.
    }
    loss = LossAverage.afterRound(loss, last, report.tokens(), budgetTokens);
    lossWatch.trained(loss);
    synchronized (losses) {
      losses.merge(
          worker.toString(),
          last,
          (average, newest) ->
              LossAverage.afterRound(average, newest, report.tokens(), budgetTokens));
    }
  }

  /**
   * A run without a server has a new graph with that generation; {@code lost} if a worker has left
   * it.
   */
  public void graph(double at, long newGeneration, boolean lost) {
    exchanges.graph(newGeneration, lost);
    beginIfFirst(at);
    snapshot = takeSnapshot(at);
  }

  private void beginIfFirst(double at) {
    if (Double.isNaN(beganAt)) {
      beganAt = at;
      throughput.begin(at, tokens);
      forecast.begin(at);
    }
  }

  /** Records the bytes of pushes that the server has received, and of answers that it has sent. */
  public void exchanged(long pushBytes, long answerBytes) {
    this.pushBytes = pushBytes;
    this.answerBytes = answerBytes;
  }

  private @Nullable BytesPerToken bytesPerToken() {
    double trained = tokens - tokensBefore;
    return trained > 0 && pushBytes + answerBytes > 0
        ? new BytesPerToken(pushBytes / trained, answerBytes / trained)
        : null;
  }

  /** Mailboxes have replaced that many messages by newer ones. */
  public void superseded(long messages) {
    exchanges.superseded(messages);
  }

  /** The consensus distance Ξ was measured. */
  public void consensus(double at, double distance) {
    exchanges.consensus(distance);
    snapshot = takeSnapshot(at);
  }

  /**
   * A worker reports on its newest round.
   *
   * @param node on which it runs
   * @param learningRate of its last step; NaN if unknown
   * @param gradientNorm of the last step; NaN if unknown
   */
  public void trained(PeerId worker, String node, double learningRate, double gradientNorm) {
    telemetry.trained(worker, node, learningRate, gradientNorm);
  }

  /** A worker reports the named figures of its newest round; the names may be anything. */
  public void figures(double at, PeerId worker, Map<String, Double> figures) {
    if (!telemetry.figures(worker, figures) && !leftOutFigures) {
      leftOutFigures = true;
      event(
          at,
          Metric.RunKind.NOTE,
          "some figures of "
              + worker
              + " are not shown (expected at most "
              + Figures.MOST
              + " names in a run, each "
              + Figures.NAMES
              + ")");
    }
  }

  /** A worker reports all steps so far of a round that it has not pushed yet. */
  public void stepped(PeerId worker, long round, UnpushedSteps steps) {
    openRounds.reported(worker, round, steps, budgetTokens);
    forecast.trained(steps.at(), worker, 0, openRounds.tokens(worker));
    snapshot = takeSnapshot(snapshot.seconds());
    // Much of a run's learning from rewards may happen within one round.
    if (rewards != null && snapshot.withUnpushed().tokens() >= nextPoint) {
      point(steps.at());
    }
  }

  /**
   * Records a node's resource usage.
   *
   * @param memoryBytes main memory; negative if unknown
   * @param processors processor seconds per second; NaN if unknown
   * @param gpus on which it trains
   */
  public void resourceUsage(
      String node, long memoryBytes, double processors, List<DeviceUse> gpus) {
    telemetry.used(node, memoryBytes, processors, gpus);
  }

  /** The current parameters have been validated. */
  public void validated(double at, Validation result) {
    validated(at, result, tokens);
  }

  /** The same for the model as it was after that many tokens. */
  public void validated(double at, Validation result, long modelTokens) {
    validation = result.score();
    ofCore = result.core();
    if (rewards != null) {
      rewards.validated(result);
    }
    fineTune = result.fineTune();
    lossWatch.validated(result.trend(), modelTokens);
    point(at, result);
    warnIfDiverging(at);
    snapshot = takeSnapshot(at);
  }

  private void warnIfDiverging(double at) {
    lossWatch
        .news()
        .ifPresent(text -> event(at, Metric.RunKind.NOTE, EventTopic.WARNING.text(text)));
  }

  /** Has this function judge the validation loss of the model that a fine-tune begins with. */
  public void compareWithGuessing(DoubleFunction<Optional<Verdict.Finding>> judge) {
    guessing = judge;
  }

  /** A first figure on few batches is enough for a warning, and the figure on all replaces it. */
  private void judgeStart(double at, double loss) {
    Verdict.Finding finding = guessing.apply(loss).orElse(null);
    findings.replace(FindingKind.WORSE_THAN_GUESSING, finding);
    if (finding != null && !warnedOfGuessing) {
      warnedOfGuessing = true;
      event(at, Metric.RunKind.NOTE, EventTopic.WARNING.text(finding.text()));
    }
  }

  /**
   * Writes no progress points until {@link #untrained}, if the run is at its beginning. Readers
   * would take a point at 0 tokens that follows others for a resume.
   */
  public void awaitUntrained() {
    awaitsUntrained = tokens == 0;
  }

  /**
   * The model that the run began with has been validated; only the first call adds a point.
   *
   * @param result null if that has failed
   */
  public void untrained(double at, @Nullable Validation result) {
    boolean first = awaitsUntrained;
    awaitsUntrained = false;
    if (result != null) {
      untrained(at, result, first);
    }
    heldBack.forEach(this::write);
    heldBack.clear();
  }

  private void untrained(double at, Validation result, boolean first) {
    fineTune = result.fineTune();
    if (fineTune != null && fineTune.before() != null) {
      judgeStart(at, fineTune.before());
    }
    TaskScores scores = fineTune == null ? null : fineTune.score();
    if (scores != null && scores.failure() != null) {
      // The user can still mend the function before the final model is scored.
      String cause = scores.failure().lines().toList().getLast().strip();
      event(at, Metric.RunKind.NOTE, EventTopic.VALIDATING.text("gave no score: " + cause));
    }
    if (rewards != null && fineTune != null && result.heldOut() != null) {
      // A resumed run says this too, since its rewards may have changed.
      event(
          at,
          Metric.RunKind.NOTE,
          EventTopic.START.text(
              "the untrained model scores " + result.heldOut() + " on " + fineTune.measuredOn()));
    }
    if (first) {
      validation = result.score();
      if (rewards != null && result.heldOut() != null) {
        rewards.validated(result);
      }
      snapshot = takeSnapshot(at);
      write(
          new Metric.ProgressPoint(
              heldBack.isEmpty() ? at : startsAt,
              0,
              0,
              Double.NaN,
              loss(validation),
              accuracy(validation),
              0,
              0,
              participants.live(),
              Pushes.NONE,
              Staleness.NONE,
              exchanges.exchanges(),
              null,
              result.sample(),
              null,
              result.question(),
              null,
              rewards == null ? null : scores,
              rewards == null ? null : rewards.point(0, result)));
    }
  }

  /** What a fine-tune has achieved so far; null for other runs, and before a validation. */
  public @Nullable FineTuneResult fineTune() {
    FineTuneResult result = fineTune;
    Metric.ProgressPoint now = snapshot.point(0, false);
    return result == null || now.rewards() == null
        ? result
        : result.rewarded(
            new FineTuneResult.Rewards(now.rewards().answers(), now.figures(), answerShares()));
  }

  /** The workers' machines and links. */
  public WorkerMachines machines() {
    return machines;
  }

  /** What the model lacks. */
  public WorkGaps gaps() {
    return gaps;
  }

  /** The findings that are known before the end. */
  public LastingFindings findings() {
    return findings;
  }

  /** How the model has fared. */
  public LossWatch lossWatch() {
    return lossWatch;
  }

  /** The workers that may have harmed the run. */
  public WorkerDoubts doubts() {
    return doubts;
  }

  /** How fast the workers are, and how long the run will take. */
  public Forecast forecast() {
    return forecast;
  }

  /** The forecast for the current counts; may be called by any thread. */
  public OptionalDouble secondsLeft() {
    return forecast.secondsLeft(snapshot.withUnpushed());
  }

  /** Whether a worker is on the coordinator's machine. */
  public boolean isLocal(PeerId worker) {
    WorkerMachine machine = machines.machine(worker);
    return machine != null && machine.local();
  }

  /** What the run does besides training. */
  public Activity activity() {
    return activity;
  }

  private void point(double at) {
    if (!awaitsUntrained || rewards != null) {
      point(at, null);
    }
  }

  /** Writes a progress line, with a validation if there is a new one. */
  private void point(double at, @Nullable Validation result) {
    Snapshot now = rewards == null ? takeSnapshot(at) : takeSnapshot(at).withUnpushed();
    double rate = throughput.point(at, now.tokens());
    nextPoint = now.tokens() + Math.max(1, budgetTokens / POINTS);
    RewardProgress answers = rewards == null ? null : rewards.point(now.localSteps(), result);
    Metric.ProgressPoint point = now.point(at, result != null, rate, result, answers);
    if (awaitsUntrained && result == null) {
      heldBack.add(point);
    } else {
      write(point);
    }
  }

  private static @Nullable Double loss(@Nullable Score score) {
    return score == null ? null : score.loss();
  }

  private static @Nullable Double accuracy(@Nullable Score score) {
    return score == null || !score.classifies() ? null : score.accuracy();
  }

  private Snapshot takeSnapshot(double at) {
    return new Snapshot(
        at,
        new Snapshot.Start(beganAt, tokensBefore, trainedBefore),
        tokens,
        budgetTokens,
        localSteps,
        Double.isNaN(loss) ? lossBeforeResume : loss,
        new Snapshot.Validated(
            loss(validation), accuracy(validation), ofCore, rewards == null ? null : rewards.now()),
        version,
        participants.live(),
        participants.restarts(),
        new Snapshot.Updates(
            counts.pushes().with(bytesPerToken()),
            counts.staleness(),
            exchanges.exchanges(),
            counts.wasted()),
        telemetry.now(),
        epsilon(),
        openRounds.sum());
  }

  private @Nullable Double epsilon() {
    return privacy == null ? null : (Double) privacy.getAsDouble();
  }

  /** Also reports the ε spent. */
  public void reportPrivacy(@Nullable DoubleSupplier epsilon) {
    privacy = epsilon;
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /** The steps of each worker, or else of each region, since the start or the last resume. */
  public Map<String, Long> workerSteps() {
    boolean regions = workerSteps.keySet().stream().anyMatch(PeerId::isRegion);
    Map<String, Long> named = new TreeMap<>(LiveRun.BY_SLOT);
    workerSteps.forEach((worker, steps) -> {
      if (worker.isRegion() == regions) {
        named.put(worker.toString(), steps);
      }
    });
    return named;
  }

  /** The steps of the whole run that were not on its data, by the name of their machine. */
  public Map<String, Long> otherDataSteps() {
    return otherData.byHost();
  }

  /** The training loss of each worker; null before the first round. */
  public @Nullable WorkerLosses workerLosses() {
    synchronized (losses) {
      return losses.isEmpty() ? null : WorkerLosses.of(losses);
    }
  }

  /**
   * Why the run should be aborted because all workers keep diverging; otherwise empty. Without an
   * accepted push the model never changes, so they would diverge forever.
   */
  public String divergenceReason() {
    // Wait for all workers: one that has just started may not diverge.
    boolean soon = lastDivergedAt - firstDivergedAt < MIN_DIVERGED_SECONDS;
    boolean others = diverged.size() < participants.live();
    return soon || others || diverged.values().stream().anyMatch(n -> n < MAX_DIVERGED_ROUNDS)
        ? ""
        : Divergence.reason(diverged.values().stream().mapToInt(n -> n).sum());
  }

  /** The current counts. */
  public Snapshot now() {
    return snapshot;
  }

  /** Says that the run's steps have only about its budget of tokens; the end corrects it. */
  public synchronized void budgetIsEstimated() {
    budgetEstimated = true;
  }
}
