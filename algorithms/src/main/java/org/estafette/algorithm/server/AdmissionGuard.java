package org.estafette.algorithm.server;

import com.google.errorprone.annotations.FormatMethod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.guard.NormHistory;
import org.estafette.algorithm.guard.Outliers;
import org.estafette.algorithm.guard.PushSize;
import org.estafette.algorithm.guard.Standing;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.train.StepScale;
import org.estafette.memory.Coverage;
import org.estafette.memory.ReadableVector;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Validates pushes before they change anything, and keeps the statistics behind that. After {@link
 * #push}, the caller reports the result through {@link #recordAndWeigh} or {@link #refused}.
 *
 * <p>The bound on a push's norm cannot follow the learning rate for a training script, for
 * subservers, or after the run's length was changed. Zeros are refused with AdamW, NAdam and Muon,
 * and with SGD in a run by epochs. Scripts, subservers and codecs that can hold a whole push back
 * are exempt.
 */
final class AdmissionGuard {
  /** A joining script's batch may exceed the run's by at most this factor. */
  private static final int MOST_OVERSIZE = 64;

  private final long run;
  private final SharedModel model;
  private final KnownWorkers workers;
  private final GuardPlan plan;
  private final boolean bindsRounds;
  private final BatchSize batch;
  private final NormHistory history;
  private final @Nullable Outliers outliers;
  private final HonestPushes honest;

  /** Whether steps that leave the parameters as they were are a sign of a broken worker. */
  private final boolean expectsMovement;

  private final boolean normalized;
  private final double leastEncodedRate;

  /** The number of accepted pushes of all workers. */
  private long accepted;

  /**
   * For each worker, the accepted pushes that do not show others to succeed while it fails: its
   * own, and those from before its recent refusals.
   */
  private final Map<PeerId, Long> acceptedBeforeRefusals = new HashMap<>();

  /**
   * The result of checking a push.
   *
   * @param refusal null if the push may be applied
   * @param inconclusive whether the push shows nothing of its worker's health
   */
  record Checked(Outcome.@Nullable Refused refusal, PushSize size, boolean inconclusive) {
    static Checked unmeasured(Outcome.Refused why) {
      return new Checked(why, new PushSize(0, 0, 1, Double.NaN), false);
    }

    Checked refused(Refusal reason, String detail) {
      return new Checked(new Outcome.Refused(reason, detail), size, inconclusive);
    }
  }

  AdmissionGuard(
      ServerPlan server,
      SharedModel model,
      KnownWorkers workers,
      StepBudget budget,
      HonestPushes honest) {
    boolean sharedData = budget instanceof SharedSteps;
    this.workers = workers;
    this.run = server.run();
    this.batch = server.batch();
    this.model = model;
    this.plan = server.guard();
    this.honest = honest;
    this.bindsRounds = sharedData || model.needsRound();
    this.normalized = server.stepScale() == StepScale.NORMALIZED;
    this.leastEncodedRate = Policies.leastEncodedRate(server);
    this.history =
        normalized
            ? new NormHistory(
                plan,
                Math.sqrt(model.shape().length()),
                server.stepScale().peakRate(server.rate(), server.budget()))
            : new NormHistory(plan, Double.NaN, 0);
    // Plain SGD on a worker's own data may fit it perfectly, and then pushes zeros.
    this.expectsMovement = honest.alwaysMove() && comparesNorms() && (normalized || sharedData);
    this.outliers = plan.outliers() ? new Outliers(model.shape().length(), server.seed()) : null;
  }

  private NormHistory.Voters voters() {
    NormHistory.Voters voters = new NormHistory.Voters(new HashSet<>(), new HashSet<>());
    for (KnownWorker w : workers.all()) {
      if (w.live() && !w.standing.quarantined()) {
        voters.live().add(w.id().slot());
      }
      if (w.receipts.hasContributed() && !w.standing.quarantined()) {
        voters.contributors().add(w.id().slot());
      }
    }
    return voters;
  }

  private boolean comparesNorms() {
    return Double.isFinite(plan.normFactor());
  }

  /** Whether a push counts only if it belongs to the round that its sender is assigned. */
  boolean bindsRounds() {
    return bindsRounds;
  }

  Outcome.@Nullable Refused checkOrigin(Header h) {
    if (h.run() != run) {
      return refusal(Refusal.WRONG_RUN, "run=%s (expected %s)", h.run(), run);
    }
    KnownWorker worker = workers.find(h.sender());
    int newest = worker == null ? h.incarnation() : worker.receipts.incarnation();
    return h.incarnation() < newest
        ? refusal(
            Refusal.OLD_INCARNATION, "incarnation=%s (expected >= %s)", h.incarnation(), newest)
        : null;
  }

  @FormatMethod
  private static Outcome.Refused refusal(Refusal reason, String format, Object... values) {
    return new Outcome.Refused(reason, Texts.format(format, values));
  }

  @FormatMethod
  private static Outcome.Refused wrongShape(String format, Object... values) {
    return refusal(Refusal.WRONG_SHAPE, format, values);
  }

  Checked push(PseudoGradient push, long generation, long version) {
    Outcome.Refused malformed = checkForm(push, generation, version);
    if (malformed != null) {
      return Checked.unmeasured(malformed);
    }
    KnownWorker worker = Objects.requireNonNull(workers.find(push.header().sender()));
    Checked values = checkValues(push, worker);
    String quarantine = values.refusal() == null ? checkStanding(values, worker) : null;
    return quarantine == null ? values : values.refused(Refusal.QUARANTINED, quarantine);
  }

  private Outcome.@Nullable Refused checkForm(PseudoGradient push, long generation, long version) {
    Header h = push.header();
    Outcome.Refused origin = checkOrigin(h);
    if (origin != null) {
      return origin;
    }
    if (h.generation() != generation) {
      return refusal(Refusal.OLD_EPOCH, "epoch=%s (expected %s)", h.generation(), generation);
    }
    KnownWorker worker = workers.find(h.sender());
    if (worker == null || worker.receipts.incarnation() != h.incarnation()) {
      return refusal(
          Refusal.UNKNOWN_WORKER, "%s incarnation=%s has not pulled", h.sender(), h.incarnation());
    }
    if (!worker.receipts.isNew(h)) {
      long last = worker.receipts.lastSequence();
      return refusal(Refusal.DUPLICATE, "sequence=%s (expected > %s)", h.sequence(), last);
    }
    if (!worker.live()) {
      return new Outcome.Refused(
          Refusal.UNKNOWN_WORKER,
          h.sender() + " has left: the steps of round " + h.round() + " went back to the budget");
    }
    if (h.version() > version || h.version() < 0) {
      return refusal(
          Refusal.UNKNOWN_VERSION, "base version=%s (expected 0 … %s)", h.version(), version);
    }
    boolean outlined = push.outline() != null;
    if (outlined && model.outlined() == null) {
      return wrongShape("an outline (expected values, since the run has no direct exchange)");
    }
    ReadableVector delta = push.delta().values();
    ReadableVector shape = model.shape();
    if (!outlined && (delta.length() != shape.length() || delta.precision() != shape.precision())) {
      return wrongShape(
          "%s[%s] (expected %s[%s])",
          delta.precision(), delta.length(), shape.precision(), shape.length());
    }
    RoundReport report = push.report();
    Coverage coverage = report.coverage();
    if (!coverage.isAll() && (coverage.end() == 0 || coverage.end() > delta.length())) {
      return wrongShape(
          "the coverage ends at %s (expected 1 … %s)", coverage.end(), delta.length());
    }
    if (!coverage.isAll() && !model.takesParts()) {
      return wrongShape("the push covers %s (expected all in this run)", coverage);
    }
    if (!(report.steps() >= 1) || !(report.seconds() >= 0)) {
      return wrongShape(
          "report steps=%s, seconds=%s (expected steps >= 1, seconds >= 0)",
          report.steps(), report.seconds());
    }
    if (worker.training() && report.steps() > worker.assignedSteps()) {
      return wrongShape(
          "report steps=%s (expected at most the %s that were assigned)",
          report.steps(), worker.assignedSteps());
    }
    // The count may weigh the push, so a worker must not be able to inflate it.
    long perToken = honest.termsPerToken();
    if (Math.ceilDiv(report.counted(), perToken) > report.tokens()) {
      return wrongShape(
          "counted=%s (expected 0 … tokens=%s%s)",
          report.counted(), report.tokens(), perToken == 1 ? "" : " times " + perToken);
    }
    // Where batches can be divided, a resumed run derives its position from the tokens.
    long mostTokens = (long) report.steps() * batch.samples() * batch.sampleTokens();
    if (batch.samples() > 1 && mostTokens > 0 && report.tokens() > MOST_OVERSIZE * mostTokens) {
      return wrongShape("tokens=%s (expected about %s)", report.tokens(), mostTokens);
    }
    Voided voided = worker.activity().voided();
    if (voided == Voided.OVERTAKEN) {
      return refusal(
          Refusal.ROUND_OVER, "round %s was late, and the run has gone on without it", h.round());
    }
    boolean assigned = worker.training() || voided == Voided.ON_PROBATION;
    if (bindsRounds && (!assigned || h.round() != worker.roundNumber())) {
      // Another worker may have the round's steps by now, or its shard is no longer known.
      return refusal(Refusal.ROUND_OVER, "round %s is not assigned", h.round());
    }
    return null;
  }

  /** Why a good push is refused because of a quarantine; null if it is not. */
  private @Nullable String checkStanding(Checked good, KnownWorker worker) {
    if (!worker.standing.quarantined()) {
      return worker.activity().voided() == Voided.ON_PROBATION
          ? "the round was assigned during quarantine (the next one counts again)"
          : null;
    }
    if (saysNothing(good)) {
      return "a round without a gradient does not count towards its release";
    }
    if (!history.isUsual(good.size())) {
      return "its pushes are still unusually large";
    }
    return Texts.format(
        "good pushes=%s (released after %s in a row)",
        worker.standing.good() + 1, plan.probation());
  }

  /** Checks the values in one pass: if the sum of squares is finite, so is every element. */
  private Checked checkValues(PseudoGradient push, KnownWorker worker) {
    double squared = push.squaredNorm();
    // The squares may overflow float64 even if the elements are finite.
    if (!Double.isFinite(squared)
        && (push.outline() != null || !push.delta().values().isFinite())) {
      return Checked.unmeasured(
          refusal(
              Refusal.NOT_FINITE,
              "the pseudo-gradient of round %s contains NaN or infinity",
              push.header().round()));
    }
    int slot = worker.id().slot();
    PushSize size =
        new PushSize(slot, wholeNorm(push, squared), honest.steps(push), rateOf(push, worker));
    boolean empty = isEmptyPart(push, worker);
    Checked measured = new Checked(null, size, empty || honest.isInconclusive(push));
    String missing = empty ? null : honest.missingGradient(push, worker);
    if (missing != null && workers.anyTrusted(other -> other != worker)) {
      return measured.refused(Refusal.ONLY_ZEROS, missing);
    }
    if (squared == 0 && shouldHaveMoved(push, size) && !history.zerosAreUsual(slot, voters())) {
      return measured.refused(
          Refusal.ONLY_ZEROS, "round " + push.header().round() + " has changed no parameter");
    }
    String tooLarge = history.tooLarge(size, model::parameters);
    if (tooLarge != null) {
      return measured.refused(Refusal.NORM_TOO_LARGE, tooLarge);
    }
    String opposing = empty ? null : honest.opposition(push, worker);
    return opposing != null && workers.anyTrusted(other -> other != worker)
        ? measured.refused(Refusal.WRONG_DIRECTION, opposing)
        : measured;
  }

  /** At the end of an epoch, a part of a batch may hold nothing but padding. */
  private static boolean isEmptyPart(PseudoGradient push, KnownWorker worker) {
    return push.report().tokens() == 0 && worker.round().share() < 1;
  }

  /** An inconclusive push counts towards a release only if no trusted worker is left. */
  private boolean saysNothing(Checked push) {
    return push.inconclusive() && workers.anyTrusted(_ -> true);
  }

  /** Clears the suspicion of a worker that may have been repaired. */
  void forgetEvidence(PeerId worker) {
    honest.forget(worker);
  }

  double trust(PseudoGradient push) {
    return honest.trust(push.header().sender());
  }

  private boolean shouldHaveMoved(PseudoGradient push, PushSize size) {
    // Codecs that do more than round to a few bits may hold a whole push back for later ones.
    Encoding encoding = EncodedVector.encoding(push.delta());
    return expectsMovement
        && (size.rate() > 0 || (normalized && Double.isNaN(size.rate())))
        && push.report().counted() > 0
        && !(honest.mayStartStill() && push.header().version() == 0)
        && (encoding == null || encoding.codec().endsWith("-bit"));
  }

  /** The norm that a push would have if it covered all parameters, to make pushes comparable. */
  static double wholeNorm(PseudoGradient push, double squared) {
    Coverage coverage = push.report().coverage();
    return Math.sqrt(
        coverage.isAll() ? squared : squared * push.delta().values().length() / coverage.size());
  }

  /** Records a push as accepted, and returns the factor in (0, 1] that clips its norm. */
  double recordAndWeigh(PseudoGradient push, Checked checked, KnownWorker worker, Effects effects) {
    PushSize size = checked.size();
    double factor = plan.clip().factor(size.norm(), history.typical(size.steps()));

    worker.standing.accepted();
    accepted++;
    acceptedBeforeRefusals.merge(worker.id(), 1L, Long::sum);
    if (!isEmptyPart(push, worker)) {
      report(worker, honest.accepted(push, worker), effects);
    }
    if (checked.inconclusive()) {
      return factor; // It holds at most what rounding has left, which is no norm to go by.
    }
    double ratio = history.ratio(size);
    history.accepted(size);
    // A push that covers only some parameters differs in direction even if it is sound.
    if (outliers != null && push.report().coverage().isAll()) {
      report(worker, outliers.accepted(worker.id().slot(), push.toSample(), ratio), effects);
    }

    return factor;
  }

  private boolean isMarked(PeerId worker) {
    return honest.isMarked(worker) || (outliers != null && outliers.isMarked(worker.slot()));
  }

  /** Two tests can mark an outlier, and the mark is cleared only when neither does. */
  private void report(KnownWorker worker, Outliers.@Nullable Finding found, Effects effects) {
    if (found != null && (found.marked() || !isMarked(worker.id()))) {
      effects.decided(new Decision.Outlier(worker.id(), found.marked(), found.reason()));
    }
  }

  void left(KnownWorker worker) {
    history.gone(worker.id().slot());
    if (outliers != null) {
      outliers.gone(worker.id().slot());
    }
    honest.left(worker.id());
  }

  Release release(PeerId id, String by, Effects effects) {
    KnownWorker worker = workers.find(id);
    if (worker == null) {
      return Release.UNKNOWN_WORKER;
    }
    if (!worker.standing.quarantined()) {
      return Release.NOT_IN_QUARANTINE;
    }
    worker.standing.release();
    forgetEvidence(id);
    effects.decided(new Decision.Released(id, 0, by));
    return Release.DONE;
  }

  /** The caller has proof of the fault, so this quarantine needs no healthy majority. */
  boolean quarantine(PeerId id, Refusal reason, String detail, Effects effects) {
    KnownWorker worker = workers.find(id);
    if (worker == null || plan.refusals() == 0) {
      return false;
    }
    boolean known = worker.standing.quarantined();
    worker.standing.quarantine();
    if (!known) {
      left(worker);
      effects.decided(new Decision.Quarantined(id, 0, reason, detail));
    }
    return true;
  }

  void forgetRates() {
    history.forgetRates();
  }

  void refused(Header h, Outcome.Refused why, Checked checked, Effects effects) {
    PushSize size = checked.size();
    KnownWorker worker = workers.find(h.sender());
    if (worker == null) {
      return;
    }
    Standing status = worker.standing;
    if (why.reason() == Refusal.QUARANTINED) {
      // A worker released by an operator may still push a round assigned in quarantine.
      if (status.quarantined() && !history.isUsual(size)) {
        status.quarantine();
      } else if (status.quarantined() && !saysNothing(checked) && status.good(plan)) {
        effects.decided(new Decision.Released(worker.id(), plan.probation(), ""));
      }
    } else if (why.reason().badContent() || why.reason().badTraining()) {
      if (why.reason() == Refusal.NORM_TOO_LARGE) {
        history.refused(size, !status.quarantined(), voters());
      }
      if (status.bad(plan.within()) == 0) {
        acceptedBeforeRefusals.put(worker.id(), accepted);
      }
      boolean tooMany = status.bad(plan);
      if (tooMany && why.reason() == Refusal.DIVERGED) {
        // A worker that reports its own NaN now and then is working as it should.
        tooMany = status.bad(plan.refusals()) == plan.refusals();
      }
      if (tooMany && mayQuarantine(worker)) {
        status.quarantine();
        left(worker);
        effects.decided(
            new Decision.Quarantined(
                worker.id(), status.bad(plan.within()), why.reason(), why.detail()));
      }
    }
  }

  /** A worker is quarantined only while a majority is not, or another's pushes pass. */
  private boolean mayQuarantine(KnownWorker worker) {
    boolean othersPass = accepted > acceptedBeforeRefusals.getOrDefault(worker.id(), 0L);
    if (comparesNorms() && othersPass && workers.anyTrusted(w -> w.receipts.hasContributed())) {
      return true;
    }
    int live = 0;
    int quarantined = 1;
    for (KnownWorker w : workers.all()) {
      live += w.live() ? 1 : 0;
      quarantined += w.live() && w.standing.quarantined() ? 1 : 0;
    }
    return 2 * quarantined < live;
  }

  GuardState state() {
    Map<Integer, Standing> statuses = new TreeMap<>();
    workers.all().forEach(w -> statuses.put(w.id().slot(), w.standing));
    return GuardState.of(history, statuses, outliers);
  }

  /** Call this after restoring the workers. {@code rate} gives the rate so many steps ago. */
  void restore(GuardState state, LongToDoubleFunction rate) {
    history.restore(state, rate);
    honest.restore(state);
    acceptedBeforeRefusals.clear();
    if (outliers != null) {
      outliers.restore(state.outliers());
    }
    for (GuardState.Suspect s : state.suspects()) {
      KnownWorker worker = workers.find(PeerId.worker(s.slot()));
      if (worker != null) {
        worker.standing.restore(s);
      }
    }
  }

  Outcome.Refused diverged(Header h, Effects effects) {
    Outcome.Refused why = refusal(Refusal.DIVERGED, "round %s produced NaN or infinity", h.round());
    effects.decided(new Decision.Refused(h, why.reason(), why.detail()));
    refused(h, why, Checked.unmeasured(why), effects);
    return why;
  }

  /** Error feedback adds earlier rounds to an encoded push, whose rate may have been far higher. */
  private double rateOf(PseudoGradient push, KnownWorker worker) {
    double rate = worker.round().rate();
    boolean encoded = EncodedVector.encoding(push.delta()) != null;
    return encoded && rate > 0 && rate < leastEncodedRate ? leastEncodedRate : rate;
  }
}
