package org.estafette.training.monitor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.train.Figures;
import org.estafette.device.DeviceUse;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultEvent;
import org.estafette.fault.FaultKind;
import org.estafette.notice.Texts;
import org.estafette.training.record.EventTopic;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RewardProgress;
import org.estafette.training.record.RewardedAnswer;
import org.estafette.training.record.ShareText;
import org.estafette.training.record.Telemetry;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.summary.AnswerShares;
import org.estafette.training.record.summary.DiscardedWork;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Pushes;
import org.estafette.training.record.summary.Staleness;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/**
 * Passes what happens in a run to the parts that count it and write its metrics, and publishes
 * their counts as one consistent snapshot. It learns from the decisions of the run's server, or
 * from the reports of its workers. Fed by one thread; {@link #now} may be called by any.
 */
public final class RunMonitor {
  private final PushCounts counts = new PushCounts();
  private final ExchangeCounts exchanges = new ExchangeCounts();
  private final TelemetryCollector telemetry = new TelemetryCollector();
  private final OpenRounds openRounds = new OpenRounds();
  private final RoundShares roundShares = new RoundShares();
  private final WorkerMachines machines = new WorkerMachines();
  private final ScriptProgress scripts = new ScriptProgress();
  private final WorkGaps gaps = new WorkGaps();
  private final LossWatch lossWatch = new LossWatch();
  private final DivergedRounds diverged = new DivergedRounds();
  private final LastingFindings findings = new LastingFindings();
  private final WorkerDoubts doubts = new WorkerDoubts(machines);
  private final Forecast forecast = new Forecast(this::isLocal);
  private final Activity activity = new Activity();
  private final Throughput throughput = new Throughput();
  private final MetricWriter metrics;
  private final WorkCounts work;
  private final WorkerStates workers;
  private final TrainingLoss trainingLoss;
  private final ProgressPoints points;
  private final UntrainedReport untrainedReport;

  private @Nullable Score validation;
  private Map<String, Double> validatedExtras = Map.of();
  private volatile Map<String, Double> sourceLosses = Map.of();
  private volatile @Nullable FineTuneResult fineTune;
  private Supplier<Map<String, Object>> extras = Map::of;
  private @Nullable RewardTracker rewards;
  private Optional<ShareTracker> shares = Optional.empty();
  private Supplier<List<Metric.PushRecord>> unwritten = List::of;
  private double startsAt;
  private double trainedBefore;
  private double beganAt = Double.NaN;
  private boolean leftOutFigures;
  private boolean hearsFromSubservers;
  private boolean stalled;
  private boolean stepsEnded;
  private volatile Snapshot.@Nullable Validated validatedBeforeResume;
  private volatile Snapshot snapshot;

  /**
   * A run's counts at one moment.
   *
   * @param seconds of the newest decision, since the run began, without pauses
   * @param batches the samples of the local steps, counted in whole batches
   * @param trainLoss moving average over rounds; NaN before the first
   * @param rate recent tokens per second
   * @param workers live workers
   * @param restarts workers that have returned after a loss
   * @param telemetry the newest; null if there is none
   * @param extras what an extension reports all the time
   * @param unpushed steps that the other counts lack; null if none were reported
   */
  public record Snapshot(
      double seconds,
      Start start,
      long tokens,
      long budgetTokens,
      long localSteps,
      double batches,
      double trainLoss,
      double rate,
      Validated validated,
      long version,
      int workers,
      int restarts,
      Updates updates,
      @Nullable Telemetry telemetry,
      Map<String, Object> extras,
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
     * @param extras of the newest validation
     * @param rewarded null unless the run learns from rewards
     */
    public record Validated(
        @Nullable Double validationLoss,
        @Nullable Double validationAccuracy,
        Map<String, Double> extras,
        @Nullable Rewarded rewarded) {}

    /** The state of a run with rewards, with its newest score, which is null before the first. */
    public record Rewarded(int answersPerStep, @Nullable TaskScore heldOut) {
      /** The answers in so many whole batches. */
      long answers(double batches) {
        return Math.round(batches * answersPerStep);
      }
    }

    /** The answers so far, with the newest score; null without rewards. */
    public @Nullable RewardProgress rewards() {
      Rewarded r = validated.rewarded();
      return r == null ? null : new RewardProgress(r.answers(batches), r.heldOut(), List.of());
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
      return withUnpushed(validated);
    }

    private Snapshot withUnpushed(Validated shown) {
      UnpushedSteps more = unpushed == null ? new UnpushedSteps(0, 0, Double.NaN, 0) : unpushed;
      return new Snapshot(
          Math.max(seconds, more.at()),
          start,
          tokens + more.tokens(),
          budgetTokens,
          localSteps + more.steps(),
          batches + more.batches(),
          validated.rewarded() != null
              ? Double.NaN
              : LossAverage.afterRound(trainLoss, more.meanLoss(), more.tokens(), budgetTokens),
          rate,
          shown,
          version,
          workers,
          restarts,
          updates,
          telemetry,
          extras,
          null);
    }

    /** What {@link #totalSeconds} would be at that time of the run. */
    double totalSecondsAt(double at) {
      return totalSeconds() + (Double.isNaN(start.beganAt()) ? 0 : Math.max(0, at - seconds));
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
     * @param isNew whether the validation is new
     */
    public Metric.ProgressPoint point(double at, double tokensPerSecond, boolean isNew) {
      RewardProgress rewards = rewards();
      RewardProgress shown = isNew || rewards == null ? rewards : rewards.with(null);
      return point(at, isNew, tokensPerSecond, null, shown, tokens);
    }

    private Metric.ProgressPoint point(
        double at,
        boolean isNew,
        double tokensPerSecond,
        @Nullable Validation result,
        @Nullable RewardProgress rewards,
        long validatedTokens) {
      FineTuneResult fineTune = result == null ? null : result.fineTune();
      return new Metric.ProgressPoint(
          at,
          tokens,
          localSteps,
          withUnpushed().trainLoss(),
          isNew ? validated.validationLoss() : null,
          isNew ? validated.validationAccuracy() : null,
          tokensPerSecond,
          version,
          workers,
          updates.pushes(),
          updates.staleness(),
          updates.exchanges(),
          telemetry,
          result == null ? null : result.sample(),
          Extras.join(
              Extras.select(Output.PROGRESS, extras),
              Extras.select(Output.VALIDATION, isNew ? validated.extras() : Map.of())),
          result == null ? null : result.question(),
          fineTune == null ? null : fineTune.score(),
          rewards,
          isNew && result != null && !result.bySource().isEmpty() ? result.bySource() : null,
          unpushed == null ? null : (Long) unpushed.tokens(),
          result == null || validatedTokens == tokens ? null : (Long) validatedTokens);
    }
  }

  /** {@code budgetTokens} is the length of the run. */
  public RunMonitor(long budgetTokens, Consumer<Metric> log) {
    this.metrics = new MetricWriter(log);
    this.work = new WorkCounts(budgetTokens, machines);
    this.workers = new WorkerStates(machines, doubts, metrics, this::forget);
    this.trainingLoss = new TrainingLoss(work, openRounds, lossWatch);
    this.points = new ProgressPoints(work, metrics);
    this.untrainedReport = new UntrainedReport(findings, metrics);
    this.snapshot = takeSnapshot(0);
  }

  /**
   * Subscribes to all later metrics; each is delivered after it was logged. Call this from the
   * thread that feeds the monitor.
   */
  public void follow(Consumer<Metric> subscriber) {
    metrics.follow(subscriber);
  }

  /**
   * Reports answers and scores in place of losses, since GRPO's loss is near 0 for any model.
   *
   * @param latest some answers of this process's latest step
   */
  public void reportRewards(int answersPerStep, Supplier<List<RewardedAnswer>> latest) {
    rewards = new RewardTracker(answersPerStep, latest);
    shares = Optional.of(new ShareTracker(answersPerStep, machines, roundShares));
    metrics.omitLosses();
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
        .ifPresent(text -> metrics.note(at, text));
  }

  /** A node on that host could not start a worker. */
  public void failedToJoin(String host, String why) {
    shares.ifPresent(s -> s.failed(host, why));
  }

  /** Each machine's share of the answers; null without rewards. */
  @Nullable AnswerShares answerShares() {
    return shares.map(s -> s.total(snapshot.start().beganAt())).orElse(null);
  }

  /** Continues the counters of a resumed run; call this before {@link #resume}. */
  public void restoreCounters(SavedCounters saved) {
    startsAt = saved.seconds();
    trainedBefore = saved.trainingSeconds();
    counts.resume(saved);
    work.restoreOtherData(saved.otherDataSteps(), saved.extraSteps());
    gaps.restore(saved.gaps());
    scripts.save(saved.scripts());
    workers.resume(saved.restarts());
    exchanges.resume(saved.exchanges());
    doubts.restore(saved.doubts() == null ? List.of() : saved.doubts());
    snapshot = takeSnapshot(startsAt);
  }

  /** Shows this training loss until a round is counted, which may never be after a failover. */
  public void restoreLoss(double last) {
    trainingLoss.restore(last);
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /** Shows this validation from before the resume until there is a new one. */
  public void restoreValidation(Metric.ProgressPoint last) {
    Snapshot.Rewarded rewarded = snapshot.validated().rewarded();
    validatedBeforeResume =
        new Snapshot.Validated(
            last.validationLoss(),
            last.validationAccuracy(),
            Map.of(),
            rewarded == null
                ? null
                : new Snapshot.Rewarded(rewarded.answersPerStep(), last.heldOut()));
  }

  /** The counters to save in a checkpoint. */
  public SavedCounters counters() {
    Snapshot s = snapshot;
    return new SavedCounters(
        s.seconds(),
        s.totalSeconds(),
        // The bytes per token are left out, because a resume resets them.
        s.updates().pushes().with(null),
        s.updates().staleness(),
        s.restarts(),
        s.updates().exchanges(),
        s.updates().wasted(),
        doubts.lasting(),
        work.extraSteps(),
        work.otherDataSteps(),
        gaps.lasting(),
        scripts.saved(),
        unwritten.get());
  }

  /** Includes in the counters the sums of pushes that the log has no line for yet. */
  public void saveUnwritten(Supplier<List<Metric.PushRecord>> sums) {
    unwritten = sums;
  }

  /** How far the users' scripts have come. */
  public ScriptProgress scripts() {
    return scripts;
  }

  public void budget(long newTokens) {
    work.budget(newTokens);
    points.budgetChanged();
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /** An event that concerns the run as a whole. */
  public void event(double at, Metric.RunKind kind, String text) {
    if (kind == Metric.RunKind.STOPPING) {
      shares.ifPresent(ShareTracker::end);
    }
    metrics.write(new Metric.RunEvent(at, kind, text));
  }

  /** A fault has begun, taken effect or ended. */
  public void fault(double at, FaultEvent event) {
    String who = FaultKind.names(event.fault()).stream().findFirst().orElse(null);
    if (event.fault() instanceof Fault.Kill kill && event.phase() == FaultEvent.Phase.BEGAN) {
      workers.killed(kill.who(), event.id());
    }
    String kind = FaultKind.of(event.fault()).word();
    String phase = event.phase().word();
    metrics.write(
        new Metric.FaultRecord(at, event.id(), kind, who, phase, event.text(), event.met()));
  }

  /** A restored simulation goes on with this worker's round, on that share of each batch. */
  public void resumeRound(PeerId worker, double share) {
    roundShares.set(worker, share);
  }

  /** Continues the progress of a resumed run. */
  public void resume(long tokens, long localSteps, double batches, long version) {
    work.resume(tokens, localSteps, batches, version);
    points.wentBack();
    snapshot = takeSnapshot(startsAt);
  }

  /** The run continues from an earlier version, and the training since then is wasted. */
  public void goBack(double at, long toTokens, long toSteps, double toBatches, long toVersion) {
    if (toSteps < work.localSteps()) {
      counts.wasted(
          Math.clamp(work.localSteps() - toSteps, 0, Integer.MAX_VALUE), work.tokens() - toTokens);
    }
    work.goBack(toTokens, toSteps, toBatches, toVersion);
    points.wentBack();
    snapshot = takeSnapshot(at);
  }

  /**
   * Takes a run without a server back to its last mean if that lacks rounds; returns whether it
   * does.
   *
   * @param batches the samples in the mean, counted in whole batches
   */
  public boolean goBackToMean(double at, PeerProgress mean, double batches) {
    long lost = work.localSteps() - mean.steps();
    if (lost > 0) {
      metrics.note(
          at,
          EventTopic.WARNING.text(
              Texts.format(
                  "the workers' latest rounds are not in their last mean, so the run goes back from"
                      + " step %,d to step %,d",
                  work.localSteps(), mean.steps())));
    }
    // The mean may also have rounds that were withdrawn after it was taken.
    if (lost != 0 || work.version() != mean.rounds()) {
      goBack(at, mean.tokens(), mean.steps(), batches, mean.rounds());
    }
    return lost > 0;
  }

  /** Marks a worker from before the resume as still live. */
  public void present(PeerId worker) {
    workers.present(worker);
    shares.ifPresent(s -> s.present(worker));
  }

  /** Records a decision of the server or, in a run without a server, of a worker. */
  public void decided(double at, Decision decision) {
    recordLoss(decision);
    warnIfDiverging(at);
    gaps.decided(decision);
    openRounds.decided(decision);
    roundShares.decided(decision);
    doubts.decided(decision);
    shares.ifPresent(s -> s.decided(at, decision));
    switch (decision) {
      case Decision.Applied a -> applied(at, a);
      case Decision.Refused r -> {
        counts.refused(r.reason().key(), 1);
        diverged.refused(at, r, workers.live());
        metrics.write(DecisionMetrics.of(at, r));
      }
      case Decision.Joined j -> {
        work.joined(j.worker());
        // The forecast must drop an earlier incarnation of this worker, if there was one.
        forecast.left(at, j.worker());
        workers.joined(at, j);
      }
      case Decision.Left l -> {
        telemetry.left(l.worker());
        forecast.left(at, l.worker());
        workers.left(at, l);
      }
      case Decision.Finished f -> {
        work.finished(f.tokens());
        point(at, true);
      }
      case Decision.Assigned a -> beginIfFirst(at);
      case Decision.Mixed m -> mixed(at, m);
      case Decision.Rewired r -> {
        // A worker's first neighbours are not a change.
        if (exchanges.rewired(r)) {
          metrics.write(DecisionMetrics.of(at, r));
        }
      }
      case Decision.Quarantined q -> workers.write(q.worker(), DecisionMetrics.of(at, q));
      case Decision.Released r -> workers.write(r.worker(), DecisionMetrics.of(at, r));
      case Decision.Wasted w -> {
        counts.wasted(w.steps(), w.tokens());
        metrics.write(DecisionMetrics.of(at, w));
      }
      case Decision.Withdrawn w -> {
        work.withdraw(w);
        counts.wasted(w.steps(), w.tokens());
        points.wentBack();
        metrics.write(DecisionMetrics.of(at, w));
      }
      case Decision.Outlier o -> workers.write(o.worker(), DecisionMetrics.of(at, o));
      case Decision.Figure f -> figures(at, PeerId.SERVER, Map.of(f.name(), f.value()));
      case Decision.RoundClosed r -> {}
    }
    countThroughput(at, 0);
    snapshot = takeSnapshot(at);
  }

  /** A subserver has applied a push, which the run counts when the subserver pushes. */
  public void appliedBySubserver(double at, Decision.Applied a) {
    recordLoss(a);
    gaps.decided(a);
    openRounds.decided(a);
    shares.ifPresent(s -> s.decided(at, a));
    work.countAtSubserver(a.header().sender(), a.report());
    hearsFromSubservers = true;
    countThroughput(at, a.report().tokens());
    doubts.appliedBySubserver(a.header().sender(), work.version());
    diverged.applied();
    write(DecisionMetrics.of(at, a), 1);
  }

  private void forget(PeerId worker) {
    workers.forget(worker);
    machines.forget(worker);
    roundShares.forget(worker);
    doubts.forget(worker);
    shares.ifPresent(s -> s.forget(worker));
    exchanges.forget(worker);
    diverged.forget(worker);
    work.forget(worker);
    trainingLoss.forget(worker);
  }

  private void applied(double at, Decision.Applied a) {
    double share = roundShares.of(a.header().sender(), a.header().round());
    count(at, a.header().sender(), a.report(), share, a.version());
    diverged.applied();
    counts.applied(a.staleness(), a.merged());
    write(DecisionMetrics.of(at, a), share);
    pointIfDue(at);
  }

  /**
   * A worker's round in a run without a server, where the version counts the rounds of all workers.
   */
  private void mixed(double at, Decision.Mixed m) {
    count(at, m.worker(), m.report(), m.share(), work.version() + 1);
    diverged.applied();
    counts.applied(0, false);
    exchanges.mixed(m);
    write(DecisionMetrics.of(at, m), m.share());
    pointIfDue(at);
  }

  private void write(Metric.PushRecord push, double share) {
    metrics.write(
        push.withSize(
            share, rewards == null ? null : (Long) rewards.now().answers(push.steps() * share)));
  }

  private void count(double at, PeerId worker, RoundReport round, double share, long version) {
    work.count(worker, round, share, version);
    if (!work.takesExtraSteps(worker)) {
      forecast.trained(at, worker, round.tokens(), openRounds.tokens(worker));
    }
    // A subserver pushes the steps that its workers have reported already.
    countThroughput(at, worker.isSubserver() && hearsFromSubservers ? 0 : round.tokens());
  }

  private void countThroughput(double at, long counted) {
    throughput.trained(at, counted, openTokens());
  }

  private long openTokens() {
    UnpushedSteps open = openRounds.sum();
    return open == null ? 0 : open.tokens();
  }

  private void recordLoss(Decision decision) {
    if (rewards == null) {
      trainingLoss.decided(decision);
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
      throughput.begin(at);
      forecast.begin(at);
    }
  }

  /** Records the bytes of pushes that the server has received, and of answers that it has sent. */
  public void exchanged(long pushBytes, long answerBytes) {
    counts.exchanged(pushBytes, answerBytes);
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
      metrics.note(
          at,
          Texts.format(
              "some figures of %s are not shown (expected at most %s names in a run, each %s)",
              worker, Figures.MOST, Figures.NAMES));
    }
  }

  /** A worker reports all steps so far of a round that it has not pushed yet. */
  public void stepped(PeerId worker, long round, UnpushedSteps steps) {
    if (stepsEnded) {
      return;
    }
    openRounds.reported(
        worker, round, steps.withShare(roundShares.of(worker, round)), work.budgetTokens());
    forecast.trained(steps.at(), worker, 0, openRounds.tokens(worker));
    countThroughput(steps.at(), 0);
    snapshot = takeSnapshot(snapshot.seconds());
    // Much of a run's learning may happen within one round.
    pointIfDue(steps.at());
  }

  /**
   * Called every few seconds while a run trains, so that its curves show a stall, and the last
   * steps before it.
   *
   * @param stalls whether the next step is long overdue
   */
  public void tick(double at, boolean stalls) {
    Metric.ProgressPoint last = points.last();
    boolean begins = stalls && !stalled;
    stalled = stalls;
    throughput.review(at);
    snapshot = takeSnapshot(snapshot.seconds());
    boolean halted = stalls || snapshot.rate() == 0;
    if (last != null
        && (begins
            || (points.isTime(at) && (halted || last.reportedTokens() != reportedTokens())))) {
      point(at, false);
    }
  }

  /** No more steps will count. The curves end here, without the steps of unfinished rounds. */
  public void endSteps(double at) {
    if (stepsEnded) {
      return;
    }
    stepsEnded = true;
    // The answers of an unfinished round have been judged, so they stay on the curve.
    if (rewards == null) {
      openRounds.clear();
    }
    Metric.ProgressPoint last = points.last();
    if (last == null
        ? work.tokens() > work.tokensBefore()
        : last.reportedTokens() != reportedTokens() || last.unpushedTokens() != null) {
      point(at, true);
    }
    openRounds.clear();
    snapshot = takeSnapshot(at);
  }

  /** Writes all points that the run still lacks at its end. */
  public void end() {
    endSteps(snapshot.seconds());
    points.stopWaiting();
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
    validated(at, result, work.tokens());
  }

  /** The model has been validated as it was after that many tokens. */
  public void validated(double at, Validation result, long modelTokens) {
    validation = result.score();
    validatedExtras = result.extras();
    sourceLosses = result.bySource();
    if (rewards != null) {
      rewards.validated(result);
    }
    fineTune = result.fineTune();
    lossWatch.validated(result.trend(), modelTokens);
    point(at, true, result, modelTokens);
    warnIfDiverging(at);
    snapshot = takeSnapshot(at);
  }

  /** Those of the last validation; see {@link Validation#bySource}. */
  public Map<String, Double> sourceLosses() {
    return sourceLosses;
  }

  private void warnIfDiverging(double at) {
    lossWatch.news().ifPresent(text -> metrics.note(at, EventTopic.WARNING.text(text)));
  }

  /**
   * Writes no progress points until {@link #untrained}, if the run is at its beginning. Readers
   * would take a point at 0 tokens that follows others for a resume.
   */
  public void awaitUntrained() {
    points.awaitUntrained();
  }

  /**
   * The model that the run began with has been validated; only the first call adds a point.
   *
   * @param result null if that has failed
   */
  public void untrained(double at, @Nullable Validation result) {
    if (result != null) {
      fineTune = result.fineTune();
      untrainedReport.validated(at, result, rewards != null);
      if (points.awaitsUntrained()) {
        validation = result.score();
        if (rewards != null) {
          rewards.validated(result);
        }
        snapshot = takeSnapshot(at);
        points.writeUntrained(
            snapshot, startsAt, result, rewards == null ? null : rewards.point(0, result));
      }
    }
    points.stopWaiting();
  }

  /** What a fine-tune has achieved so far; null for other runs, and before a validation. */
  public @Nullable FineTuneResult fineTune() {
    FineTuneResult result = fineTune;
    Metric.ProgressPoint now = snapshot.point(0, 0, false);
    return result == null || now.rewards() == null
        ? result
        : result.rewarded(
            new FineTuneResult.Rewards(now.rewards().answers(), now.figures(), answerShares()));
  }

  /** The steps that the workers have trained, and the run's budget. */
  public WorkCounts work() {
    return work;
  }

  /** Takes the causes of the workers' departures, and remarks on them. */
  public WorkerStates workers() {
    return workers;
  }

  public TrainingLoss trainingLoss() {
    return trainingLoss;
  }

  /** What the user is told about the untrained model. */
  public UntrainedReport untrainedReport() {
    return untrainedReport;
  }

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

  public Activity activity() {
    return activity;
  }

  private long reportedTokens() {
    return work.tokens() + openTokens();
  }

  private void pointIfDue(double at) {
    stalled = false;
    boolean milestone = points.isMilestone(reportedTokens());
    if (milestone || points.isTime(at)) {
      point(at, milestone);
    }
  }

  private void point(double at, boolean withAnswers) {
    point(at, withAnswers, null, 0);
  }

  /**
   * Writes a progress line, with a validation if there is a new one.
   *
   * @param withAnswers whether to store answers with their rewards, which are too long for every
   *     line
   */
  private void point(
      double at, boolean withAnswers, @Nullable Validation result, long modelTokens) {
    Snapshot now = rewards == null ? takeSnapshot(at) : takeSnapshot(at).withUnpushed();
    RewardProgress answers = null;
    if (rewards != null) {
      answers =
          withAnswers
              ? rewards.point(now.batches(), result)
              : new RewardProgress(rewards.now().answers(now.batches()), null, List.of());
    }
    points.write(
        now.point(at, result != null, stalled ? 0 : now.rate(), result, answers, modelTokens));
  }

  /** The points that wait for that of the untrained model; may be called by any thread. */
  List<Metric.ProgressPoint> unwrittenPoints() {
    return points.heldBack();
  }

  private Snapshot takeSnapshot(double at) {
    return new Snapshot(
        at,
        new Snapshot.Start(beganAt, work.tokensBefore(), trainedBefore),
        work.tokens(),
        work.budgetTokens(),
        work.localSteps(),
        work.batches(),
        trainingLoss.average(),
        throughput.tokensPerSecond(),
        new Snapshot.Validated(
            validation == null ? null : (Double) validation.loss(),
            validation == null || !validation.classifies() ? null : (Double) validation.accuracy(),
            validatedExtras,
            rewards == null ? null : rewards.now()),
        work.version(),
        workers.live().size(),
        workers.restarts(),
        new Snapshot.Updates(
            counts.pushes().with(counts.bytesPerToken(work.tokens() - work.tokensBefore())),
            counts.staleness(),
            exchanges.exchanges(),
            counts.wasted()),
        telemetry.now(),
        extras.get(),
        openRounds.sum());
  }

  /** The fields of extensions for the summary, as they are at this moment. */
  public Map<String, Object> summaryExtras() {
    return Extras.select(Output.SUMMARY, Extras.join(snapshot.validated().extras(), extras.get()));
  }

  /** Also reports these fields of an extension, each in the outputs that it is declared for. */
  public void report(Supplier<Map<String, Object>> fields) {
    extras = fields;
    snapshot = takeSnapshot(snapshot.seconds());
  }

  /** Why the run should be aborted because all workers keep diverging; otherwise empty. */
  public String divergenceReason() {
    return diverged.reason();
  }

  public Snapshot now() {
    return snapshot;
  }

  /**
   * The counts that the terminal and the dashboard show: with the steps of unfinished rounds, and
   * with the last validation before a resume.
   */
  public Snapshot shown() {
    return shown(snapshot);
  }

  Snapshot shown(Snapshot counts) {
    Snapshot.Validated own = counts.validated();
    Snapshot.Validated before = validatedBeforeResume;
    boolean measured =
        own.validationLoss() != null
            || (own.rewarded() != null && own.rewarded().heldOut() != null);
    FineTuneResult result = fineTune;
    if (result != null && result.complete() && own.rewarded() == null) {
      // The final model may have been measured on more data than the curve shows.
      return counts.withUnpushed(
          new Snapshot.Validated(result.after(), result.accuracy(), own.extras(), null));
    }
    return counts.withUnpushed(measured || before == null ? own : before);
  }
}
