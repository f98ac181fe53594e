package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.BUILT_IN_SERVER;
import static org.estafette.training.plan.Capability.EACH_STEP_ONCE;
import static org.estafette.training.plan.Capability.NO_SUBSERVERS;
import static org.estafette.training.plan.Capability.SERVER;
import static org.estafette.training.plan.Capability.SINGLE_PUSHES;
import static org.estafette.training.plan.Capability.SINGLE_SERVER;
import static org.estafette.training.plan.Capability.SYNCHRONOUS_ROUNDS;
import static org.estafette.training.plan.Question.EXCHANGE;

import org.estafette.training.config.RunConfig;

/** How updates meet. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum ExchangeKind implements Choice {
  /** At a server, which applies each push as it arrives. */
  ASYNC(
      strategy("async", "strategy = sync")
          .offers(
              SERVER, SINGLE_SERVER, BUILT_IN_SERVER, SINGLE_PUSHES, EACH_STEP_ONCE, NO_SUBSERVERS)
          .lacks("this server applies each push as it arrives", SYNCHRONOUS_ROUNDS)),

  /** At a server, which waits for the pushes of a whole round. */
  SYNC(
      strategy("sync", "strategy = async")
          .offers(
              SERVER,
              SINGLE_SERVER,
              BUILT_IN_SERVER,
              SYNCHRONOUS_ROUNDS,
              EACH_STEP_ONCE,
              NO_SUBSERVERS)),

  /** Among neighbours, by gossip or along a relay tree. */
  PEERS(
      strategy("gossip or relay", "strategy = async or sync")
          .offers(EACH_STEP_ONCE, NO_SUBSERVERS)
          .lacks(
              "in a run without a server, nobody collects the pushes of a round",
              SYNCHRONOUS_ROUNDS)
          .lacks(
              "in a run without a server, workers average whole models among themselves",
              SERVER,
              SINGLE_SERVER,
              BUILT_IN_SERVER)),

  /** At a server of the user's own. */
  OWN(
      strategy("your own strategy", "strategy = async or sync")
          .offers(SERVER, SINGLE_SERVER, NO_SUBSERVERS)
          .lacks(
              "a strategy of your own hands out the rounds and applies the pushes itself",
              BUILT_IN_SERVER,
              SYNCHRONOUS_ROUNDS,
              EACH_STEP_ONCE));

  private final Terms terms;

  ExchangeKind(Terms terms) {
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  private static Terms strategy(String name, String instead) {
    return Terms.of(EXCHANGE, name).askedByKey("strategy", instead);
  }

  /** That of a run's settings. Nothing is checked. */
  public static Choice of(RunConfig config) {
    return switch (config.strategyKind()) {
      case SYNC -> SYNC;
      case RELAY, GOSSIP -> PEERS;
      case ASYNC ->
          config.ownStrategy().named()
              ? OWN
              : Planner.ofExtensions(EXCHANGE, config, Facts.NONE).stream()
                  .findFirst()
                  .orElse(ASYNC);
    };
  }
}
