package org.estafette.training.feature.paths;

import static org.estafette.training.plan.Capability.BUILT_IN_SERVER;
import static org.estafette.training.plan.Capability.FULL_MODEL_ONLY;
import static org.estafette.training.plan.Capability.NEW_MOMENTS;
import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.OWN_SHARDS;
import static org.estafette.training.plan.Capability.RUNS_BATCHES;
import static org.estafette.training.plan.Capability.SINGLE_MODEL;
import static org.estafette.training.plan.Capability.WHOLE_PUSHES;
import static org.estafette.training.plan.Question.FEED;
import static org.estafette.training.plan.Question.SHARED_MODEL;
import static org.estafette.training.plan.Terms.Limit.when;

import java.util.Optional;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.Terms;

/** What paths need of the rest of a run, and what they offer it. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum PathChoice implements Choice {
  /** A push changes the modules of one path. */
  MODULES(
      Terms.of(SHARED_MODEL, "paths")
          .asked(config -> "--paths " + PathsSection.of(config).shape().orElseThrow(), "no --paths")
          .lacks("each path is a model of its own, with its own data", SINGLE_MODEL)
          .lacks("the pushes of different paths differ by design", WHOLE_PUSHES)
          .needs(
              FULL_MODEL_ONLY,
              "paths divide the model already, and a worker computes its path whole")
          .needs(NEW_MOMENTS, "the moments of one path must not move another")
          .needs(BUILT_IN_SERVER, "the run's server has to hold the modules")
          .needs(NOTHING_KEPT, "workers train different tensors, and the router sees all data")
          .limited(PathChoice::hasLayers)),

  /** A step gets the documents that the router sends to the round's path. */
  ROUTED(
      Terms.of(FEED, "routed documents")
          .asked(MODULES.terms().setting(), "no --paths")
          .offers(OWN_SHARDS)
          .needs(RUNS_BATCHES, "each path trains on the documents that are routed to it")
          .limited(PathChoice::hasDocuments));

  private final Terms terms;

  PathChoice(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static Optional<String> hasDocuments(RunPlan plan) {
    Facts.Data data = plan.facts().data();
    return when(
        data != null && !data.documents(),
        "%s with data of kind %s, which has no documents (expected text or chats)",
        MODULES.terms().setting().apply(plan.config()),
        plan.config().data().kind().name());
  }

  private static Optional<String> hasLayers(RunPlan plan) {
    Facts.Model model = plan.facts().model();
    return when(
        model != null && !model.decoder(),
        "%s with a model whose layers are not known (expected a built-in language model)",
        MODULES.terms().setting().apply(plan.config()));
  }
}
