package org.estafette.training.monitor;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;

/**
 * Counts the steps and tokens that a run has trained, and keeps its budget. Fed by one thread; any
 * thread may call the public getters.
 */
public final class WorkCounts {
  private final WorkerMachines machines;
  private final OtherDataSteps otherData = new OtherDataSteps();

  /** The steps that have counted since the start or the last resume, by worker. */
  private final Map<PeerId, Long> workerSteps = new ConcurrentHashMap<>();

  /** Their samples, counted in whole batches. */
  private final Map<PeerId, Double> workerBatches = new ConcurrentHashMap<>();

  private boolean countsExtra;
  private volatile long extraSteps;
  private long budgetTokens;
  private boolean budgetEstimated;
  private volatile long plannedTokens;
  private long tokens;
  private long tokensBefore;
  private long localSteps;
  private double batches;
  private long version;

  WorkCounts(long budgetTokens, WorkerMachines machines) {
    this.budgetTokens = budgetTokens;
    this.plannedTokens = budgetTokens;
    this.machines = machines;
  }

  void budget(long newTokens) {
    budgetTokens = newTokens;
    plannedTokens = newTokens;
  }

  /** Says that the budget only estimates the tokens of the run's steps, so the end corrects it. */
  public synchronized void budgetIsEstimated() {
    budgetEstimated = true;
  }

  /** The run has finished after that many tokens, which replace an estimated budget. */
  void finished(long finalTokens) {
    budgetTokens = budgetEstimated ? finalTokens : budgetTokens;
  }

  /** Continues the counts of a resumed run. */
  void resume(long tokens, long localSteps, double batches, long version) {
    this.batches = batches;
    this.tokens = tokens;
    this.localSteps = localSteps;
    this.version = version;
    this.tokensBefore = tokens;
  }

  /** Continues the {@link #otherDataSteps} of a resumed run. */
  void restoreOtherData(Map<String, Long> saved, long extra) {
    otherData.restore(saved);
    extraSteps = extra;
  }

  /** Says whether steps on a node's own data are extra, or count towards the run's length. */
  public void extraSteps(boolean extra) {
    countsExtra = extra;
  }

  /** Those of the {@link #otherDataSteps} that have not replaced steps on the run's data. */
  public long extraSteps() {
    return extraSteps;
  }

  boolean takesExtraSteps(PeerId worker) {
    return countsExtra && machines.hasOwnData(worker);
  }

  /** Returns to the counts of an earlier version. */
  void goBack(long toTokens, long toSteps, double toBatches, long toVersion) {
    batches = toBatches;
    tokens = toTokens;
    localSteps = toSteps;
    version = toVersion;
    tokensBefore = Math.min(tokensBefore, tokens);
  }

  /**
   * Counts a round, which has led to that version of the model.
   *
   * @param share of a whole batch that each of its steps had
   */
  void count(PeerId worker, RoundReport round, double share, long newVersion) {
    if (takesExtraSteps(worker)) {
      extraSteps = extraSteps() + round.steps();
    } else {
      tokens += round.tokens();
      localSteps += round.steps();
      batches += round.steps() * share;
    }
    version = newVersion;
    workerSteps.merge(worker, (long) round.steps(), Long::sum);
    workerBatches.merge(worker, round.steps() * share, Double::sum);
    if (!worker.isSubserver()) {
      otherData.count(machines.machine(worker), round.steps() * share);
    }
  }

  /** Takes steps out of the count again. */
  void withdraw(Decision.Withdrawn steps) {
    tokens -= steps.tokens();
    localSteps -= steps.steps();
    batches -= steps.batches();
    tokensBefore = Math.min(tokensBefore, tokens);
    // After a resume, the steps may be older than these counts.
    workerSteps.computeIfPresent(steps.worker(), (_, own) -> Math.max(0, own - steps.steps()));
    workerBatches.computeIfPresent(steps.worker(), (_, own) -> Math.max(0, own - steps.batches()));
  }

  /** Notes whose data a round has used. Its steps count when its subserver pushes. */
  void countAtSubserver(PeerId worker, RoundReport round) {
    otherData.count(machines.machine(worker), round.steps());
  }

  /** Lists the worker in {@link #workerSteps}, even if none of its rounds ever counts. */
  void joined(PeerId worker) {
    workerSteps.putIfAbsent(worker, 0L);
    workerBatches.putIfAbsent(worker, 0.0);
  }

  void forget(PeerId worker) {
    workerSteps.remove(worker);
    workerBatches.remove(worker);
  }

  long tokens() {
    return tokens;
  }

  /** The tokens that were trained before the last resume. */
  long tokensBefore() {
    return tokensBefore;
  }

  long localSteps() {
    return localSteps;
  }

  /** The samples of the local steps, counted in whole batches. */
  double batches() {
    return batches;
  }

  long version() {
    return version;
  }

  long budgetTokens() {
    return budgetTokens;
  }

  /** The length that the user was told, which the end of the run does not correct. */
  public long plannedTokens() {
    return plannedTokens;
  }

  /** The steps of each worker, or else of each subserver, since the start or the last resume. */
  public Map<String, Long> workerSteps() {
    return named(workerSteps);
  }

  /** The samples of those steps, counted in whole batches; empty if every step had a whole one. */
  public Map<String, Double> workerBatches() {
    boolean parts =
        workerBatches.entrySet().stream()
            .anyMatch(e -> e.getValue() < workerSteps.getOrDefault(e.getKey(), 0L).doubleValue());
    return parts ? named(workerBatches) : Map.of();
  }

  private static <T> Map<String, T> named(Map<PeerId, T> counts) {
    boolean subservers = counts.keySet().stream().anyMatch(PeerId::isSubserver);
    Map<String, T> named = new TreeMap<>(LiveRun.BY_SLOT);
    counts.forEach((worker, count) -> {
      if (worker.isSubserver() == subservers) {
        named.put(worker.toString(), count);
      }
    });
    return named;
  }

  /** The whole batches of the run that were not of its data, by the name of their machine. */
  public Map<String, Long> otherDataSteps() {
    return otherData.byHost();
  }
}
