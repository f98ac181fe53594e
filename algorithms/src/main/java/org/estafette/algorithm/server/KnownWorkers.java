package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.guard.Standing;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;
import org.jspecify.annotations.Nullable;

/** The workers that a server knows, by slot. */
final class KnownWorkers {
  /** One worker: the fields of {@link WorkerRecord}, and its quarantine status. */
  static final class Member implements Workers.Worker {
    final PeerId id;
    int incarnation;
    long lastSequence;
    long round;
    private double secondsPerStep = Double.NaN;
    double overhead;
    private boolean live = true;

    /** Seconds that an exchange adds to a round that does not hide it. */
    double exchange;

    /** Whether speed and link are measured, and no whole model holds its round up. */
    boolean predictable;

    /** Whether it is one of the {@link SlowWorkers}. */
    private boolean aside;

    /** Whether no steps are expected from it for now; see {@link RoundScheduler#review}. */
    private boolean passedOver;

    /** Whether it was set aside when it got its latest round. */
    boolean tried;

    /** Whether it has been out of use for more than a moment. */
    boolean unused;

    /** Its steps per second over its link, when the slow workers were last reviewed. */
    double rate = Double.NaN;

    /** The same of the workers that it is measured against. */
    double othersRate;

    /**
     * Over the live workers in lower slots: sum of the known speeds, and number of unknown ones.
     */
    private double speedsBefore;

    private int unknownBefore;
    boolean waiting;
    int busySteps;
    int busyShard;

    /** Whether it has had a round, so that {@code busyShard} is that of the latest. */
    boolean hasShard;

    /** Where its round begins in the shard. */
    long busyStart;

    /** The mean learning rate of its round; NaN if the size of its push need not follow that. */
    double busyRate = Double.NaN;

    /** The steps that all workers were expected to take for each step of its round. */
    double busyStride = 1;

    /** The steps that were in the model when its round was assigned. */
    long doneAtAssignment;

    double assignedAt;

    /** When its round was first assigned: {@code assignedAt} moves if it asks again. */
    double busySince;

    /** The worker whose round has the same steps of the budget; the first push counts. */
    @Nullable Member rival;

    /** Whether its round repeats that of its rival. */
    boolean repeats;

    double pushedAt;

    /** Whether its rounds overlap its exchanges. */
    boolean overlaps;

    final OverlapEstimator overlap = new OverlapEstimator();

    /** Whether its round was assigned together with the one before. */
    boolean prefetched;

    /** Order of the current round; set only if it overlaps. */
    @Nullable TrainOrder order;

    /** Order of the overlapped round after it; null if the worker must wait for an answer. */
    @Nullable TrainOrder overlapped;

    /** Whether the current round was assigned in quarantine, so that its push will not count. */
    boolean quarantinedRound;

    /** Whether its rival has pushed first, so that its push will not count either. */
    boolean overtaken;

    final Standing guardStatus = new Standing();

    /** The accepted pushes that are its own, or are older than its recent refusals. */
    long acceptedBeforeRefusals;

    /** Whether its round began with whole parameters, while later answers are encoded. */
    boolean begins;

    /** What its latest push to an asynchronous server covered; null before the first. */
    private @Nullable Coverage coverage;

    @Nullable Coverage coverage() {
      return coverage;
    }

    /** Until its first push, a worker is taken to cover everything. */
    boolean mayCover(Coverage part) {
      return coverage == null || CoverageParts.has(coverage, part);
    }

    /** Its last push that was applied; none if 0. */
    private long applied;

    private int appliedIncarnation;

    /** Tells a worker that pulls which of its pushes are in the parameters. */
    Outcome.Welcome welcome() {
      return new Outcome.Welcome(appliedIncarnation, applied);
    }

    /** Whether a push of it has been applied. */
    boolean hasContributed() {
      return applied != 0;
    }

    /** Records that the push was applied. */
    void applied(Header push) {
      applied = push.sequence();
      appliedIncarnation = push.incarnation();
    }

    /** Its last push that was refused for a reason other than being a duplicate. */
    private @Nullable Header refused;

    private Outcome.@Nullable Refused refusal;

    Member(PeerId id) {
      this.id = id;
    }

    /**
     * The outcome to send for a refused push. Workers take a duplicate as applied, so if the
     * original was refused, the original refusal is repeated; and a copy that was refused for
     * another reason, such as a full mailbox, is a duplicate if the original was applied. A push to
     * a former server may be part of this server's initial state, so the worker gets a welcome that
     * names its last applied push.
     *
     * @param generation of this server
     */
    Outcome outcomeOfRefusal(Header h, Outcome.Refused why, long generation) {
      if (h.generation() != generation) {
        return welcome();
      }
      if (why.reason() != Refusal.DUPLICATE) {
        if (h.incarnation() == appliedIncarnation && h.sequence() == applied) {
          return new Outcome.Refused(Refusal.DUPLICATE, "sequence=" + h.sequence());
        }
        refused = h;
        refusal = why;
      }
      Outcome.Refused before = refusal(h.incarnation(), h.sequence());
      return before == null ? why : before;
    }

    /** The outcome of its last message, for a worker that had to wait for work. */
    Outcome lastOutcome() {
      Outcome.Refused before = refusal(incarnation, lastSequence);
      return before == null ? welcome() : before;
    }

    private Outcome.@Nullable Refused refusal(int incarnation, long sequence) {
      return refused != null
              && refused.incarnation() == incarnation
              && refused.sequence() == sequence
          ? refusal
          : null;
    }

    double expectedArrival() {
      return assignedAt + busySteps * secondsPerStep + overhead;
    }

    /** From the assignment of so many steps to their push; NaN if its speed is unknown. */
    double roundSeconds(int steps, boolean overlapping) {
      double training = steps * secondsPerStep;
      return overlapping ? Math.max(training, exchange) : training + exchange;
    }

    /** Records how long its round has taken from the assignment, and how long the steps. */
    void timed(double cycle, double training) {
      predictable = true;
      if (!prefetched) {
        exchange = Math.max(0, cycle - training);
      } else {
        exchange = OverlapEstimator.waited(cycle, training) ? cycle : Math.min(exchange, cycle);
      }
    }

    boolean aside() {
      return aside;
    }

    boolean passedOver() {
      return passedOver;
    }

    /** Whether it counts for the lengths and weights of rounds. */
    boolean active() {
      return live && !aside && !passedOver;
    }

    double speed() {
      return 1 / secondsPerStep;
    }

    @Override
    public PeerId id() {
      return id;
    }

    @Override
    public boolean hasShard() {
      return hasShard;
    }

    @Override
    public int shard() {
      return busyShard;
    }

    @Override
    public boolean live() {
      return live;
    }

    double secondsPerStep() {
      return secondsPerStep;
    }
  }

  private final Map<Integer, Member> bySlot = new TreeMap<>();

  /** The same members. Searching the tree took a quarter of a large simulation's time. */
  private final Map<Integer, Member> index = new HashMap<>();

  private int live;

  /** Members that cover only some of the parameters. */
  private int partial;

  // Speeds of all live workers are read at every assignment. They are summed and compared again
  // only after a relevant change: with ten thousand workers, whose measured speeds all vary in the
  // last bits, a pass each time would take most of a simulation's time.
  private boolean summed;
  private double speeds;
  private int unknown;
  private boolean compared;
  private double fastest = Double.NaN;
  private double slowest = Double.NaN;

  @Nullable Member find(PeerId id) {
    return index.get(id.slot());
  }

  Member add(PeerId id) {
    Member m = new Member(id);
    bySlot.put(id.slot(), m);
    index.put(id.slot(), m);
    live++;
    summed = false;
    return m;
  }

  Collection<Member> all() {
    return bySlot.values();
  }

  /** Steps per second of the fastest live worker; NaN if no speed is known. */
  double fastestSpeed() {
    compare();
    return fastest;
  }

  /** Steps per second of the slowest live worker. */
  double slowestSpeed() {
    compare();
    return slowest;
  }

  /**
   * Local steps that all live workers together take while {@code member} takes one; a worker of
   * unknown speed counts as equally fast.
   */
  double stepsPerStepOf(Member member) {
    sum();
    double own = member.speed();
    double active = Double.isNaN(own) ? live : speeds / own + unknown;
    return Math.max(1, member.active() ? active : active + 1);
  }

  /**
   * The fastest live worker's share of the total speed, from 1 if it is alone to 1/n if n are
   * equally fast; workers of unknown speed count as equally fast.
   */
  double shareOfFastest() {
    sum();
    double all = (speeds == 0 ? 0 : speeds / fastestSpeed()) + unknown;
    return 1 / Math.max(1, all);
  }

  /** The member's share of the total speed; workers of unknown speed count as equally fast. */
  LocalSteps.Share shareOf(Member member) {
    sum();
    double equal = speeds == 0 ? 1 : fastestSpeed();
    double all = speeds + unknown * equal;
    double from = member.speedsBefore + member.unknownBefore * equal;
    double own = Double.isNaN(member.secondsPerStep) ? equal : member.speed();
    all += member.active() ? 0 : own;
    return new LocalSteps.Share(from / all, Math.min(1, (from + own) / all));
  }

  void live(Member member, boolean live) {
    update(member, live, live && member.aside, false);
  }

  void setAside(Member member, boolean aside) {
    update(member, member.live, aside, member.passedOver);
  }

  void passOver(Member member, boolean passedOver) {
    update(member, member.live, member.aside, passedOver);
  }

  private void update(Member member, boolean isLive, boolean aside, boolean passedOver) {
    if (member.live != isLive || member.aside != aside || member.passedOver != passedOver) {
      live -= member.active() ? 1 : 0;
      member.live = isLive;
      member.aside = aside;
      member.passedOver = passedOver;
      live += member.active() ? 1 : 0;
      summed = false;
      compared = false;
    }
  }

  void covers(Member member, Coverage coverage) {
    partial -= member.coverage == null || member.coverage.isAll() ? 0 : 1;
    partial += coverage.isAll() ? 0 : 1;
    member.coverage = coverage;
  }

  /** Whether some worker covers only some of the parameters. */
  boolean anyPartial() {
    return partial > 0;
  }

  /** Whether a live worker is not suspect, and meets the condition. */
  boolean anyTrusted(Predicate<Member> condition) {
    return all().stream().anyMatch(m -> m.live && !m.guardStatus.suspect() && condition.test(m));
  }

  /** Number of live workers. Like the speeds, it counts only the active ones. */
  int live() {
    return live;
  }

  /** Records the measured time for one step; NaN changes nothing. */
  void measured(Member member, double secondsPerStep) {
    if (secondsPerStep > 0 && secondsPerStep != member.secondsPerStep) {
      double before = member.speed();
      member.secondsPerStep = secondsPerStep;
      summed = false;
      // A full pass is needed only if the fastest or the slowest worker has changed.
      compared &= member.active() && before != fastest && before != slowest;
      if (compared) {
        include(member.speed());
      }
    }
  }

  /** Forgets what was measured of the member's steps and link. */
  void forgetSpeed(Member member) {
    member.secondsPerStep = Double.NaN;
    member.overhead = 0;
    member.exchange = 0;
    member.overlap.restore(0, 0);
    summed = false;
    compared = false;
  }

  private void sum() {
    if (summed) {
      return;
    }
    summed = true;
    speeds = 0;
    unknown = 0;
    for (Member m : bySlot.values()) {
      m.speedsBefore = speeds;
      m.unknownBefore = unknown;
      if (m.active() && Double.isNaN(m.secondsPerStep)) {
        unknown++;
      } else if (m.active()) {
        speeds += m.speed();
      }
    }
  }

  private void compare() {
    if (compared) {
      return;
    }
    compared = true;
    fastest = Double.NaN;
    slowest = Double.NaN;
    for (Member m : bySlot.values()) {
      if (m.active() && !Double.isNaN(m.secondsPerStep)) {
        include(m.speed());
      }
    }
  }

  private void include(double speed) {
    fastest = speed <= fastest ? fastest : speed;
    slowest = speed >= slowest ? slowest : speed;
  }

  List<WorkerRecord> records() {
    List<WorkerRecord> list = new ArrayList<>(bySlot.size());
    for (Member m : bySlot.values()) {
      list.add(
          new WorkerRecord(
              m.id.slot(),
              m.incarnation,
              m.lastSequence,
              m.round,
              m.secondsPerStep,
              m.overhead,
              m.live,
              m.waiting,
              m.repeats ? 0 : m.busySteps,
              m.busyShard,
              m.assignedAt,
              m.appliedIncarnation,
              m.applied,
              m.begins,
              m.coverage == null || m.coverage.isAll()
                  ? null
                  : Base64.getEncoder().encodeToString(CoverageBytes.write(m.coverage))));
    }
    return list;
  }

  void restore(List<WorkerRecord> records) {
    bySlot.clear();
    index.clear();
    live = 0;
    partial = 0;
    compared = false;
    for (WorkerRecord r : records) {
      Member m = add(PeerId.worker(r.slot()));
      m.incarnation = r.incarnation();
      m.lastSequence = r.lastSequence();
      m.round = r.round();
      m.secondsPerStep = r.secondsPerStep();
      m.overhead = r.overhead();
      live(m, r.live());
      m.waiting = r.waiting();
      m.busySteps = r.busySteps();
      m.busyShard = r.busyShard();
      m.hasShard = r.round() > 0;
      m.assignedAt = r.assignedAt();
      m.busySince = r.assignedAt();
      m.applied = r.applied();
      m.appliedIncarnation = r.appliedIncarnation();
      m.begins = r.begins();
      m.exchange = Math.max(0, r.overhead());
      m.predictable = r.applied() != 0 && !r.begins();
      if (r.coverage() != null) {
        covers(m, CoverageBytes.read(Base64.getDecoder().decode(r.coverage())));
      } else if (r.applied() != 0) {
        covers(m, Coverage.ALL);
      }
      // A live worker that neither waits nor has assigned steps is in a round that will not count.
      m.quarantinedRound = r.live() && !r.waiting() && r.busySteps() == 0;
    }
  }
}
