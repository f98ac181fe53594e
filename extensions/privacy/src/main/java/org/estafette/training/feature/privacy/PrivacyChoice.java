package org.estafette.training.feature.privacy;

import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.PLAIN_PUSHES;
import static org.estafette.training.plan.Capability.SHARED_SAMPLES;
import static org.estafette.training.plan.Capability.SINGLE_SERVER;
import static org.estafette.training.plan.Capability.SYNCHRONOUS_ROUNDS;
import static org.estafette.training.plan.Capability.VISIBLE_PUSHES;
import static org.estafette.training.plan.Question.PROTECTION;
import static org.estafette.training.plan.Terms.Limit.when;

import java.util.Optional;
import org.estafette.algorithm.privacy.PrivacyAccountant;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.Terms;

/** What workers keep to themselves. A run may take several of these measures. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum PrivacyChoice implements Choice {
  /** Protects the workers' data by clipping and noise. */
  NOISE(
      protection("differential privacy", "privacy.epsilon", "off")
          .offers(PLAIN_PUSHES)
          .lacks("the noise is measured for the mean of all clipped pushes", VISIBLE_PUSHES)
          .limited(PrivacyChoice::epsilon)),

  /** Protects the workers' pushes by masks that cancel in the sum. */
  MASKS(
      protection("secure aggregation", "privacy.secure-aggregation", "false")
          .lacks("the server sees only the sum of all pushes", VISIBLE_PUSHES)
          .lacks("masks cancel only in the exact sum of all pushes", PLAIN_PUSHES)
          .limited(PrivacyChoice::pairsOfWorkers)),

  /** Keeps some tensors on the workers. */
  PERSONAL(
      Terms.of(PROTECTION, "personal tensors")
          .askedByKey("privacy.personal", "no privacy.personal")
          .offers(VISIBLE_PUSHES, PLAIN_PUSHES, SHARED_SAMPLES)
          .lacks("the privacy settings give each worker tensors of its own", NOTHING_KEPT)
          .needs(
              SINGLE_SERVER,
              "a worker keeps its personal tensors out of its exchange with the run's server"));

  private final Terms terms;

  PrivacyChoice(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static Terms protection(String name, String key, String off) {
    return Terms.of(PROTECTION, name)
        .askedByKey(key, "--set " + key + "=" + off)
        .lacks("the privacy settings protect each worker's own data", SHARED_SAMPLES, NOTHING_KEPT)
        .needs(SYNCHRONOUS_ROUNDS, "only a server's synchronous rounds protect what workers send");
  }

  /** The noise is chosen for whole batches. */
  @Override
  public boolean needsWholeBatches() {
    return this != PERSONAL;
  }

  private static Optional<String> epsilon(RunPlan plan) {
    PrivacySection keys = PrivacySection.of(plan.config());
    double least = PrivacyAccountant.minEpsilon(keys.delta());
    return when(
        keys.epsilon() < least,
        "estafette.privacy.epsilon = %s with delta = %s (expected at least %.3g: no amount of noise"
            + " achieves less)",
        keys.epsilon(),
        keys.delta(),
        least);
  }

  private static Optional<String> pairsOfWorkers(RunPlan plan) {
    return when(
        plan.config().workers().count() < 2,
        "estafette.privacy.secure-aggregation with workers.count = 1 (expected at least 2: masks"
            + " are agreed between pairs of workers)");
  }
}
