package org.estafette.algorithm.server;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.guard.HeldBackSteps;
import org.estafette.algorithm.guard.MissingGradients;
import org.estafette.algorithm.guard.OpposingPushes;
import org.estafette.algorithm.guard.Outliers;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.train.StepScale;
import org.jspecify.annotations.Nullable;

/**
 * Judges the pushes of training with rewards, which are mostly noise and often have no gradient.
 *
 * <p>A round without a gradient counts as trained, but neither shortens a quarantine nor enters the
 * median for clipping. No worker is marked as an outlier for the norm of its pushes. With an
 * optimizer like AdamW, the root mean square of a push of n steps may be 10·√n times the learning
 * rate, plus what error feedback has kept. Honest pushes stayed below 1.1·√n in simulations of
 * stories260K on 2 to 8 machines at 1 and 20 Mbit/s.
 */
final class RewardedPushes implements HonestPushes {
  private final GuardPlan.Rewards rewards;
  private final KnownWorkers workers;
  private final boolean normalized;

  /** Whether all workers draw from the same problems, and may be judged by each other. */
  private final boolean compares;

  private final boolean comparesDirections;
  private final MissingGradients missing = new MissingGradients();
  private final OpposingPushes opposing;
  private final HeldBackSteps heldBack = new HeldBackSteps();

  RewardedPushes(ServerPlan plan, GuardPlan.Rewards rewards, KnownWorkers workers, long length) {
    this.rewards = rewards;
    this.workers = workers;
    this.normalized = plan.stepScale() == StepScale.NORMALIZED;
    this.compares =
        plan.shards() instanceof ShardChoice.Shared && Double.isFinite(plan.guard().normFactor());
    this.comparesDirections = compares && plan.guard().outliers();
    this.opposing = new OpposingPushes(length, plan.seed(), workers::isOfCoordinator);
  }

  @Override
  public long termsPerToken() {
    return rewards.groupTokens();
  }

  @Override
  public boolean alwaysMove() {
    return normalized && !rewards.kl();
  }

  @Override
  public boolean mayStartStill() {
    return true;
  }

  @Override
  public int steps(PseudoGradient push) {
    return heldBack.add(
        push.header().sender(),
        push.report().steps(),
        EncodedVector.encoding(push.delta()) != null);
  }

  @Override
  public boolean isInconclusive(PseudoGradient push) {
    return push.report().withoutGradient();
  }

  /** A worker's own problems may be easier or harder, so it is compared with no other worker. */
  private boolean sharesProblems(KnownWorker worker) {
    return compares && !workers.hasOwnData(worker);
  }

  private boolean sharesGradient(PseudoGradient push, KnownWorker worker) {
    return comparesDirections
        && sharesProblems(worker)
        && !isInconclusive(push)
        && push.report().coverage().isAll();
  }

  @Override
  public @Nullable String missingGradient(PseudoGradient push, KnownWorker worker) {
    return sharesProblems(worker)
        ? missing.check(push.header(), push.report(), worker.round().share())
        : null;
  }

  @Override
  public @Nullable String opposition(PseudoGradient push, KnownWorker worker) {
    return sharesGradient(push, worker)
        ? opposing.check(worker.id().slot(), push.toSample())
        : null;
  }

  @Override
  public Outliers.@Nullable Finding accepted(PseudoGradient push, KnownWorker worker) {
    if (sharesProblems(worker)) {
      missing.accepted(push.header(), push.report(), worker.round().share());
    }
    return sharesGradient(push, worker)
        ? opposing.accepted(worker.id().slot(), push.toSample())
        : null;
  }

  @Override
  public double trust(PeerId worker) {
    return workers.anyTrusted(other -> !other.id().equals(worker))
        ? opposing.trust(worker.slot())
        : 1;
  }

  @Override
  public boolean isMarked(PeerId worker) {
    return opposing.isMarked(worker.slot());
  }

  @Override
  public void forget(PeerId worker) {
    missing.forget(worker);
    // A quarantined worker stays marked until its pushes no longer oppose the others'.
    KnownWorker known = workers.find(worker);
    if (known != null && !known.standing.quarantined()) {
      opposing.forget(worker.slot());
    }
  }

  @Override
  public void left(PeerId worker) {
    opposing.gone(worker.slot());
  }

  @Override
  public void restore(GuardState state) {
    heldBack.restore(state);
  }
}
