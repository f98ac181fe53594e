package org.estafette.algorithm.server;

import java.util.HashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.guard.NormHistory;
import org.estafette.algorithm.guard.Outliers;
import org.estafette.algorithm.guard.PushSize;
import org.estafette.algorithm.guard.Standing;
import org.estafette.algorithm.train.ScaledRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Validates pushes before they change anything, and keeps the statistics behind that. After {@link
 * #push}, the caller reports the result through {@link #recordAndWeigh} or {@link #refused(Header,
 * Outcome.Refused, Effects) refused}.
 */
final class AdmissionGuard {
  private final long run;
  private final SharedModel model;
  private final KnownWorkers knownWorkers;
  private final GuardPlan plan;
  private final boolean bindsRounds;
  private final NormHistory history;
  private final @Nullable Outliers outliers;

  /** Whether steps that leave the parameters as they were are a sign of a broken worker. */
  private final boolean expectsMovement;

  private final boolean normalized;

  /** Whether first steps have a rate, which is still 0 on the nodes of earlier releases. */
  private final boolean scaled;

  /** Pushes that were accepted, of all workers. */
  private long accepted;

  /** Of the push whose values were checked last. */
  private PushSize size = new PushSize(0, 0, 1, Double.NaN);

  /**
   * @param bindsRounds whether a push counts only for the round that is assigned
   */
  AdmissionGuard(
      ServerPlan server, SharedModel model, KnownWorkers knownWorkers, boolean bindsRounds) {
    this.knownWorkers = knownWorkers;
    this.run = server.run();
    this.model = model;
    this.plan = server.guard();
    this.bindsRounds = bindsRounds;
    this.scaled = server.rate() instanceof ScaledRate;
    this.normalized = server.stepScale() == StepScale.NORMALIZED;
    this.history =
        normalized
            ? new NormHistory(plan, Math.sqrt(model.parameters().length()), peakRate(server))
            : new NormHistory(plan);
    // Otherwise a worker's own data may be fitted perfectly.
    this.expectsMovement = comparesNorms() && (normalized || server.sharesSteps());
    this.outliers =
        plan.outliers() ? new Outliers(model.parameters().length(), server.seed()) : null;
  }

  /** Samples the schedule, more densely at its start. */
  private static double peakRate(ServerPlan server) {
    double peak = 0;
    for (double step = server.budget(); step > 0.5; step *= 0.8) {
      peak = Math.max(peak, server.rate().at(step));
    }
    return peak;
  }

  private NormHistory.Voters voters() {
    NormHistory.Voters voters = new NormHistory.Voters(new HashSet<>(), new HashSet<>());
    for (KnownWorkers.Member m : knownWorkers.all()) {
      if (m.live() && !m.guardStatus.quarantined()) {
        voters.live().add(m.id.slot());
      }
      if (m.hasContributed() && !m.guardStatus.quarantined()) {
        voters.contributors().add(m.id.slot());
      }
    }
    return voters;
  }

  private boolean comparesNorms() {
    return Double.isFinite(plan.normFactor());
  }

  /** Refuses messages of another run or of an outdated incarnation. */
  Outcome.@Nullable Refused checkOrigin(Header h, KnownWorkers.@Nullable Member member) {
    if (h.run() != run) {
      return new Outcome.Refused(Refusal.WRONG_RUN, "run=" + h.run() + " (expected " + run + ")");
    }
    if (member != null && h.incarnation() < member.incarnation) {
      return new Outcome.Refused(
          Refusal.OLD_INCARNATION,
          "incarnation=" + h.incarnation() + " (expected >= " + member.incarnation + ")");
    }
    return null;
  }

  /** Null if the push may be applied. */
  Outcome.@Nullable Refused push(
      PseudoGradient push, KnownWorkers.@Nullable Member member, long generation, long version) {
    Header h = push.header();
    Outcome.Refused origin = checkOrigin(h, member);
    if (origin != null) {
      return origin;
    }
    if (h.generation() != generation) {
      return new Outcome.Refused(
          Refusal.OLD_EPOCH, "epoch=" + h.generation() + " (expected " + generation + ")");
    }
    if (member == null || member.incarnation != h.incarnation()) {
      return new Outcome.Refused(
          Refusal.UNKNOWN_WORKER,
          h.sender() + " incarnation=" + h.incarnation() + " has not pulled");
    }
    if (h.sequence() <= member.lastSequence) {
      return new Outcome.Refused(
          Refusal.DUPLICATE,
          "sequence=" + h.sequence() + " (expected > " + member.lastSequence + ")");
    }
    if (!member.live()) {
      return new Outcome.Refused(
          Refusal.UNKNOWN_WORKER,
          h.sender() + " has left: the steps of round " + h.round() + " went back to the budget");
    }
    if (h.version() > version || h.version() < 0) {
      return new Outcome.Refused(
          Refusal.UNKNOWN_VERSION,
          "base version=" + h.version() + " (expected 0 … " + version + ")");
    }
    FlatVector delta = push.delta().vector();
    if (delta.length() != model.parameters().length()
        || delta.precision() != model.parameters().precision()) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE,
          delta.precision()
              + "["
              + delta.length()
              + "] (expected "
              + model.parameters().precision()
              + "["
              + model.parameters().length()
              + "])");
    }
    Coverage coverage = push.report().coverage();
    if (!coverage.isAll() && (coverage.end() == 0 || coverage.end() > delta.length())) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE,
          "the coverage ends at " + coverage.end() + " (expected 1 … " + delta.length() + ")");
    }
    if (!coverage.isAll() && !model.takesParts()) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE, "the push covers " + coverage + " (expected all in this run)");
    }
    if (!(push.report().steps() >= 1) || !(push.report().seconds() >= 0)) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE,
          "report steps="
              + push.report().steps()
              + ", seconds="
              + push.report().seconds()
              + " (expected steps >= 1, seconds >= 0)");
    }
    if (member.busySteps > 0 && push.report().steps() > member.busySteps) {
      return new Outcome.Refused(
          Refusal.WRONG_SHAPE,
          "report steps="
              + push.report().steps()
              + " (expected at most the "
              + member.busySteps
              + " that were assigned)");
    }
    if (member.overtaken) {
      return new Outcome.Refused(
          Refusal.ROUND_OVER, "round " + h.round() + " was late, and another worker has done it");
    }
    boolean assigned = member.busySteps > 0 || member.quarantinedRound;
    if (bindsRounds && (!assigned || h.round() != member.round)) {
      // Its steps went back to the queue, so another worker may have them by now, or its shard is
      // not known.
      return new Outcome.Refused(Refusal.ROUND_OVER, "round " + h.round() + " is not assigned");
    }
    Outcome.Refused badValues = checkValues(push, member);
    if (badValues == null && member.guardStatus.quarantined()) {
      if (!history.isUsual(size)) {
        return new Outcome.Refused(Refusal.QUARANTINED, "its pushes are still unusually large");
      }
      return new Outcome.Refused(
          Refusal.QUARANTINED,
          "good pushes="
              + (member.guardStatus.good() + 1)
              + " (released after "
              + plan.probation()
              + " in a row)");
    }
    if (badValues == null && member.quarantinedRound) {
      return new Outcome.Refused(
          Refusal.QUARANTINED,
          "the round was assigned during quarantine (the next one counts again)");
    }
    return badValues;
  }

  /** Checks the values in one pass: if the sum of squares is finite, so is every element. */
  private Outcome.@Nullable Refused checkValues(PseudoGradient push, KnownWorkers.Member member) {
    FlatVector delta = push.delta().vector();
    double squared = delta.squaredNorm();
    // The squares may overflow float64 even if the elements are finite.
    if (!Double.isFinite(squared) && !delta.isFinite()) {
      return new Outcome.Refused(
          Refusal.NOT_FINITE,
          "the pseudo-gradient of round " + push.header().round() + " contains NaN or infinity");
    }
    int slot = member.id.slot();
    size = new PushSize(slot, wholeNorm(push, squared), push.report().steps(), member.busyRate);
    if (squared == 0 && shouldHaveMoved(push) && !history.zerosAreUsual(slot, voters())) {
      return new Outcome.Refused(
          Refusal.ONLY_ZEROS, "round " + push.header().round() + " has changed no parameter");
    }
    String tooLarge = history.tooLarge(size, model.parameters());
    return tooLarge == null ? null : new Outcome.Refused(Refusal.NORM_TOO_LARGE, tooLarge);
  }

  private boolean shouldHaveMoved(PseudoGradient push) {
    // Codecs that do more than round to a few bits may hold a whole push back for later ones.
    Encoding encoding = EncodedVector.encoding(push.delta());
    return expectsMovement
        && (size.rate() > 0 || (normalized && Double.isNaN(size.rate())))
        && push.report().counted() > 0
        && !(scaled && push.header().version() == 0)
        && (encoding == null || encoding.codec().endsWith("-bit"));
  }

  /** The norm that a push would have if it covered all parameters, so that any two compare. */
  static double wholeNorm(PseudoGradient push, double squared) {
    Coverage coverage = push.report().coverage();
    return Math.sqrt(
        coverage.isAll() ? squared : squared * push.delta().vector().length() / coverage.size());
  }

  /**
   * Records the push that was checked last as accepted.
   *
   * @return weight in (0, 1] from the plan's norm clipping
   */
  double recordAndWeigh(PseudoGradient push, KnownWorkers.Member member, Effects effects) {
    double factor = plan.clip().factor(size.norm(), history.typical(size.steps()));
    double ratio = history.ratio(size);
    history.accepted(size);
    member.guardStatus.accepted();
    accepted++;
    member.acceptedBeforeRefusals++;
    // Pushes of other parameters point elsewhere by design.
    if (outliers != null && push.report().coverage().isAll()) {
      Outliers.Finding found = outliers.accepted(member.id.slot(), push.delta().vector(), ratio);
      if (found != null) {
        effects.decided(new Decision.Outlier(member.id, found.marked(), found.reason()));
      }
    }
    return factor;
  }

  /** Removes a worker that left or was quarantined from the outlier statistics. */
  void left(KnownWorkers.Member member) {
    history.gone(member.id.slot());
    if (outliers != null) {
      outliers.gone(member.id.slot());
    }
  }

  /**
   * Releases a worker from quarantine at an operator's request.
   *
   * @param by the operator's name
   */
  Release release(PeerId worker, String by, Effects effects) {
    KnownWorkers.Member member = knownWorkers.find(worker);
    if (member == null) {
      return Release.UNKNOWN_WORKER;
    }
    if (!member.guardStatus.quarantined()) {
      return Release.NOT_IN_QUARANTINE;
    }
    member.guardStatus.release();
    effects.decided(new Decision.Released(worker, 0, by));
    return Release.DONE;
  }

  /** The size of pushes no longer follows the plan's learning rate. */
  void forgetRates() {
    history.forgetRates();
  }

  /** Records a refused push or a round that diverged, which may quarantine its sender. */
  void refused(Header h, Outcome.Refused why, Effects effects) {
    KnownWorkers.Member member = knownWorkers.find(h.sender());
    if (member == null) {
      return;
    }
    Standing status = member.guardStatus;
    if (why.reason() == Refusal.QUARANTINED) {
      // A worker released by an operator may still push a round assigned in quarantine.
      if (status.quarantined() && !history.isUsual(size)) {
        status.quarantine();
      } else if (status.quarantined() && status.good(plan)) {
        effects.decided(new Decision.Released(member.id, plan.probation(), ""));
      }
    } else if (why.reason().badContent() || why.reason().badTraining()) {
      if (why.reason() == Refusal.NORM_TOO_LARGE) {
        history.refused(size, !status.quarantined(), voters());
      }
      if (status.bad(plan.within()) == 0) {
        member.acceptedBeforeRefusals = accepted;
      }
      boolean tooMany = status.bad(plan);
      if (tooMany && why.reason() == Refusal.DIVERGED) {
        // A worker that reports its own NaN now and then is working as it should.
        tooMany = status.bad(plan.refusals()) == plan.refusals();
      }
      if (tooMany && mayQuarantine(member)) {
        status.quarantine();
        left(member);
        effects.decided(
            new Decision.Quarantined(
                member.id, status.bad(plan.within()), why.reason(), why.detail()));
      }
    }
  }

  /** Quarantine is only sound for a minority, or while another worker shows that training works. */
  private boolean mayQuarantine(KnownWorkers.Member member) {
    boolean othersPass = accepted > member.acceptedBeforeRefusals;
    if (comparesNorms()
        && othersPass
        && knownWorkers.anyTrusted(KnownWorkers.Member::hasContributed)) {
      return true;
    }
    int live = 0;
    int quarantined = 1;
    for (KnownWorkers.Member m : knownWorkers.all()) {
      live += m.live() ? 1 : 0;
      quarantined += m.live() && m.guardStatus.quarantined() ? 1 : 0;
    }
    return 2 * quarantined < live;
  }

  GuardState state() {
    Map<Integer, Standing> statuses = new TreeMap<>();
    knownWorkers.all().forEach(m -> statuses.put(m.id.slot(), m.guardStatus));
    return GuardState.of(history, statuses, outliers);
  }

  /**
   * Restores a saved state; the workers must be restored first.
   *
   * @param rate the learning rate that many local steps ago
   */
  void restore(GuardState state, LongToDoubleFunction rate) {
    history.restore(state, rate);
    if (outliers != null) {
      outliers.restore(state.outliers());
    }
    for (GuardState.Suspect s : state.suspects()) {
      KnownWorkers.Member member = knownWorkers.find(PeerId.worker(s.slot()));
      if (member != null) {
        member.guardStatus.restore(s);
      }
    }
  }

  /** Records that a worker has reported NaN or infinity itself, and returns its outcome. */
  Outcome.Refused diverged(Header h, Effects effects) {
    Outcome.Refused why =
        new Outcome.Refused(Refusal.DIVERGED, "round " + h.round() + " produced NaN or infinity");
    effects.decided(new Decision.Refused(h, why.reason(), why.detail()));
    refused(h, why, effects);
    return why;
  }
}
