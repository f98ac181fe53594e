package org.estafette.training.feature.regions;

import static org.estafette.training.plan.Capability.BUILT_IN_SERVER;
import static org.estafette.training.plan.Capability.EACH_STEP_ONCE;
import static org.estafette.training.plan.Capability.NO_SUBSERVERS;
import static org.estafette.training.plan.Capability.OWN_SHARDS;
import static org.estafette.training.plan.Capability.SERVER;
import static org.estafette.training.plan.Capability.SINGLE_SERVER;
import static org.estafette.training.plan.Capability.SYNCHRONOUS_ROUNDS;
import static org.estafette.training.plan.Capability.WHOLE_PUSHES;
import static org.estafette.training.plan.Question.EXCHANGE;
import static org.estafette.training.plan.Terms.Limit.when;

import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Refinement;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.Terms;

/** What regions need of the rest of a run, and what they offer it. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum RegionChoice implements Choice {
  /** Updates meet at the server of their region, which is a worker of the main server. */
  REGIONS(
      Terms.of(EXCHANGE, "regions")
          .asked(config -> RegionsSection.of(config).setting(), "no --regions")
          .offers(SERVER)
          .lacks(
              "workers exchange only with the server of their region", SINGLE_SERVER, NO_SUBSERVERS)
          .lacks("a region's server holds a single model, and passes it on whole", BUILT_IN_SERVER)
          .lacks("no server of a region waits for a round", SYNCHRONOUS_ROUNDS)
          .lacks(
              "a region trains on while its push is in flight, and keeps only a part of that work",
              EACH_STEP_ONCE)
          .limited(RegionChoice::shardsOfRegions)),

  /** Regions with servers in a simulation whose regions have no names. */
  SIMULATED(
      Terms.of(null, "simulated regions")
          .askedByKey("simulation.regions.servers", "simulation.regions.servers = false")
          .needs(WHOLE_PUSHES, "a region's server holds a single model, and passes it on whole")
          .needs(
              OWN_SHARDS,
              "a region trains on shards of its own, and keeps only a part of that work")
          .limited(RegionChoice::ofOwnMailbox));

  private final Terms terms;

  RegionChoice(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  /** The server of a region hands out only whole steps. */
  @Override
  public boolean needsWholeBatches() {
    return true;
  }

  @Override
  public Optional<String> surplusSteps() {
    return Optional.of(
        "The count includes the steps that regions took while their pushes were in flight, which"
            + " stay in their own models. A higher regions.pushes lowers their share.");
  }

  private static Optional<String> shardsOfRegions(RunPlan plan) {
    RunConfig config = plan.config();
    return when(
        config.shards().count() < RegionsSection.of(config).count(),
        "%s with a lower shards.count (expected at least one shard per region)",
        RegionsSection.of(config).setting());
  }

  private static Optional<String> ofOwnMailbox(RunPlan plan) {
    return when(
        plan.has(Refinement.OWN_MAILBOX),
        "mailbox = %s with simulation.regions.servers = true (expected false: a Mailbox of your own"
            + " runs in the only server)",
        plan.config().mailbox().name());
  }
}
