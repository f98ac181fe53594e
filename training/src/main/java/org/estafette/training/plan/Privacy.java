package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.PLAIN_PUSHES;
import static org.estafette.training.plan.Capability.SHARED_SAMPLES;
import static org.estafette.training.plan.Capability.SINGLE_SERVER;
import static org.estafette.training.plan.Capability.SYNCHRONOUS_ROUNDS;
import static org.estafette.training.plan.Capability.VISIBLE_PUSHES;
import static org.estafette.training.plan.Question.PRIVACY;

import java.util.EnumSet;
import java.util.Set;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.PrivacySection;

/** What workers keep to themselves. A run may take several of these measures. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum Privacy implements Choice {
  /** Nothing. */
  NONE(
      Terms.of(PRIVACY, "no privacy")
          .offers(VISIBLE_PUSHES, PLAIN_PUSHES, SHARED_SAMPLES, NOTHING_KEPT)),

  /** Their data, by clipping and noise. */
  NOISE(
      protection("differential privacy", "privacy.epsilon", "off")
          .offers(PLAIN_PUSHES)
          .lacks("the noise is measured for the mean of all clipped pushes", VISIBLE_PUSHES)
          .limited(Limits::epsilon)),

  /** Their pushes, by masks that cancel in the sum. */
  MASKS(
      protection("secure aggregation", "privacy.secure-aggregation", "false")
          .lacks("the server sees only the sum of all pushes", VISIBLE_PUSHES)
          .lacks("masks cancel only in the exact sum of all pushes", PLAIN_PUSHES)
          .limited(Limits::pairsOfWorkers)),

  /** Some tensors. */
  PERSONAL(
      Terms.of(PRIVACY, "personal tensors")
          .askedByKey("privacy.personal", "no privacy.personal")
          .offers(VISIBLE_PUSHES, PLAIN_PUSHES, SHARED_SAMPLES)
          .lacks("the privacy settings give each worker tensors of its own", NOTHING_KEPT)
          .needs(
              SINGLE_SERVER,
              "a worker keeps its personal tensors out of its exchange with the run's server"));

  private final Terms terms;

  Privacy(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static Terms protection(String name, String key, String off) {
    return Terms.of(PRIVACY, name)
        .askedByKey(key, "--set " + key + "=" + off)
        .lacks("the privacy settings protect each worker's own data", SHARED_SAMPLES, NOTHING_KEPT)
        .needs(SYNCHRONOUS_ROUNDS, "only a server's synchronous rounds protect what workers send");
  }

  /** The measures of a run's settings. Nothing is checked. */
  public static Set<Privacy> of(RunConfig config) {
    PrivacySection keys = config.features().privacy();
    Set<Privacy> measures = EnumSet.noneOf(Privacy.class);
    if (keys.differentiallyPrivate()) {
      measures.add(NOISE);
    }
    if (keys.masked()) {
      measures.add(MASKS);
    }
    if (!keys.personal().isEmpty()) {
      measures.add(PERSONAL);
    }
    return measures.isEmpty() ? EnumSet.of(NONE) : measures;
  }
}
