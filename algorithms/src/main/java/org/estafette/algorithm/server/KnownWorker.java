package org.estafette.algorithm.server;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.guard.Standing;
import org.estafette.algorithm.scheduler.InFlight;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.ScheduledWorker;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Wait;
import org.estafette.algorithm.server.Activity.Gone;
import org.estafette.algorithm.server.Activity.Race;
import org.estafette.algorithm.server.Activity.Training;
import org.estafette.algorithm.server.Activity.Unanswered;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.server.Activity.Waiting;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A worker as its server knows it: a state machine over {@link Activity}, with one method for each
 * transition. What is measured or judged of the worker is kept in parts that outlast any state.
 */
final class KnownWorker implements Workers.Worker, ScheduledWorker {
  private static final Activity UNANSWERED = new Unanswered(null);
  private static final Activity TRAINING = new Training(null, null);

  final Receipts receipts = new Receipts();
  final UnsentSteps heldBack = new UnsentSteps();
  final Timings timings;
  final Standing standing = new Standing();
  final SlowWorkers.Rating rating = new SlowWorkers.Rating();
  final ActiveWorkers.Entry participation;

  /** The number of the latest long round that the worker got while it was the only active one. */
  long lastLoneRound;

  /** The share of its assigned steps that the worker last pushed. A subserver pushes few. */
  double shareTaken = 1;

  private final PeerId id;
  private final KnownWorkers all;
  private final InFlight inFlight = new InFlight();
  private Activity activity = new Gone(null);
  private Round round = Round.NONE;
  private long roundNumber;

  KnownWorker(PeerId id, KnownWorkers all) {
    this.all = all;
    this.id = id;
    this.participation = all.active.entryFor(this);
    this.timings = new Timings(this, all.roster);
  }

  /** Gone → Unanswered, or back to a void round. A worker that is in the run keeps its state. */
  void join() {
    if (activity instanceof Gone) {
      activity = unansweredOrVoided();
    }
    participation.joined();
  }

  /** Unanswered, Waiting or Voided → Training. */
  void begin(Round next) {
    require(live() && !training(), "begin a round");
    if (waiting()) {
      timings.getsWholeModel();
    }
    timings.sent(next.assignedAt());
    round = next;
    roundNumber++;
    activity = TRAINING;
  }

  /** Assigns the overlapped round, which follows the current one without a wait. */
  void prefetch(TrainOrder overlapped) {
    require(training() && overlapped() == null, "get an overlapped round");
    activity = new Training(overlapped, race());
  }

  /** Makes the current round the backup of another worker's. */
  void backUp(KnownWorker late) {
    require(training() && race() == null, "repeat a round");
    late.require(late.training() && late.race() == null, "have its round repeated");
    Race race = new Race(late, this);
    activity = new Training(overlapped(), race);
    late.activity = new Training(late.overlapped(), race);
  }

  /** Training → Unanswered: the push is accepted. An overlapped round stays with the worker. */
  void completeRound() {
    require(race() == null, "complete a round before its rival is overtaken");
    if (training()) {
      activity = new Unanswered(overlapped());
    }
  }

  /** Training → Unanswered: the worker loses all steps that it holds, and a rival goes on alone. */
  void dropRounds() {
    KnownWorker rival = rival();
    if (rival != null) {
      rival.activity = new Training(rival.overlapped(), null);
    }
    if (overlapped() != null) {
      roundNumber++; // The worker may have begun that round, so no other may have its number.
      heldBack.overlapAbandoned();
    }
    if (holdsSteps()) {
      activity = UNANSWERED;
    }
  }

  /** Training → Voided. */
  void voidRound(Voided why) {
    require(training(), "have its round voided");
    dropRounds();
    activity = why;
  }

  /** Unanswered or Voided → Waiting. */
  void startWaiting() {
    require(live() && !holdsSteps(), "wait");
    activity = new Waiting(activity.voided());
  }

  /** Waiting → Unanswered, or back to a void round. */
  void stopWaiting() {
    if (waiting()) {
      activity = unansweredOrVoided();
    }
  }

  /** Any state → Gone, once the worker's rounds are dropped. */
  void leave() {
    require(!holdsSteps(), "leave");
    activity = new Gone(activity.voided());
    participation.left();
  }

  /** Continues in a saved state. */
  void restore(Activity saved, Round latest) {
    activity = saved;
    round = latest;
    participation.recount();
  }

  private Activity unansweredOrVoided() {
    Voided voided = activity.voided();
    return voided == null ? UNANSWERED : voided;
  }

  /** A forbidden transition would lose steps of the budget, or count them twice. */
  private void require(boolean allowed, String transition) {
    Require.state(allowed, "%s cannot %s in the state %s", id, transition, activity);
  }

  /** Gives all later rounds higher numbers than this. */
  void skipRoundsTo(long number) {
    roundNumber = Math.max(roundNumber, number);
  }

  /** Records that the size of the next push need not follow the plan's learning rate. */
  void forgetRate() {
    round = round.withoutRate();
  }

  /**
   * A round's age is measured in the model's steps, so it is corrected when steps are withdrawn.
   */
  void stepsWithdrawn(long steps) {
    round = round.afterWithdrawal(steps);
  }

  Activity activity() {
    return activity;
  }

  @Override
  public Round round() {
    return round;
  }

  @Override
  public int earlierSteps() {
    return heldBack.wantsWhole() && heldBack.parts() > 1 ? heldBack.steps() : 0;
  }

  /** The highest number that was given to a round or skipped. */
  long roundNumber() {
    return roundNumber;
  }

  @Override
  public boolean training() {
    return activity instanceof Training;
  }

  boolean waiting() {
    return activity instanceof Waiting;
  }

  /** Whether the worker has steps of the budget, in a current or an overlapped round. */
  boolean holdsSteps() {
    return training() || overlapped() != null;
  }

  /** The steps of the current round; 0 unless the worker is training. */
  int assignedSteps() {
    return training() ? round.steps() : 0;
  }

  @Nullable TrainOrder overlapped() {
    return activity.overlapped();
  }

  /** The worker whose round has the same steps of the budget; null for none. */
  @Nullable KnownWorker rival() {
    Race race = race();
    return race == null ? null : race.rivalOf(this);
  }

  boolean isBackup() {
    Race race = race();
    return race != null && race.backup() == this;
  }

  private @Nullable Race race() {
    return activity instanceof Training training ? training.race() : null;
  }

  @Override
  public PeerId id() {
    return id;
  }

  @Override
  public boolean live() {
    return !(activity instanceof Gone);
  }

  @Override
  public boolean hasShard() {
    return round.shard() != Round.NO_SHARD;
  }

  @Override
  public int shard() {
    return hasShard() ? round.shard() : 0;
  }

  @Override
  public String toString() {
    return id.toString();
  }

  @Override
  public long rounds() {
    return roundNumber;
  }

  @Override
  public int parts() {
    return all.members.parts(id);
  }

  @Override
  public boolean mayWait() {
    return all.mayWait && !all.hasOwnData(this) && !all.leadsRunsData(this);
  }

  @Override
  public boolean usable() {
    return live() && !distrusted();
  }

  @Override
  public @Nullable Wait setAside() {
    return participation.aside() ? rating.wait : null;
  }

  @Override
  public @Nullable Round out() {
    return training() ? round : null;
  }

  @Override
  public boolean overtaken() {
    return activity == Voided.OVERTAKEN;
  }

  @Override
  public boolean predictable() {
    return timings.predictable();
  }

  @Override
  public StepTimes steps() {
    return timings.steps;
  }

  @Override
  public Link link() {
    return timings.link;
  }

  @Override
  public InFlight inFlight() {
    return inFlight;
  }

  @Override
  public boolean active() {
    return participation.active();
  }

  @Override
  public boolean ownData() {
    return all.hasOwnData(this) || all.ownShards;
  }

  @Override
  public double batchesOfAll() {
    return all.active.stepsPerStepOf(this);
  }

  @Override
  public boolean suspect() {
    return standing.suspect();
  }

  @Override
  public boolean distrusted() {
    return standing.quarantined() || (standing.suspect() && !receipts.hasContributed());
  }
}
