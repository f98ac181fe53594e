package org.estafette.training.plan;

import java.util.List;
import org.estafette.training.feature.core.CoreChoice;
import org.estafette.training.feature.paths.PathChoice;
import org.estafette.training.feature.privacy.PrivacyChoice;
import org.estafette.training.feature.regions.RegionChoice;
import org.estafette.training.feature.stages.StageChoice;
import org.estafette.training.simulation.FickleMailbox;

/**
 * Settings that ask for one choice.
 *
 * @param page of the manual that describes it, with or without an anchor
 * @param base settings that it usually comes with, but which another choice may replace
 */
record ChoiceExample(Choice choice, String page, String settings, String base, Facts facts) {
  /** They go with everything, or come with another choice. */
  static final List<Choice> USUAL =
      List.of(
          EngineKind.JAVA,
          FeedKind.SHARDS,
          PathChoice.ROUTED,
          FeedKind.PROGRAMS_OWN,
          Objective.CROSS_ENTROPY,
          SharedModelKind.WHOLE,
          Round.ONE_EXCHANGE,
          ProtectionKind.NONE);

  private static final String SYNC = "strategy=sync";

  /** One for every other choice. */
  static final List<ChoiceExample> ALL =
      List.of(
          of(EngineKind.TORCH, "gpu", "engine=torch"),
          of(EngineKind.SCRIPT, "pytorch", "model.kind=process"),
          of(StageChoice.CHAIN, "../extensions/stages/README", "stages.count=2"),
          of(CoreChoice.CORE, "../extensions/core-models/README", "core.layers=1"),
          of(
              CoreChoice.CORE_ONLY,
              "../extensions/core-models/README",
              "core.layers=1 core.weak-workers=[1]"),
          of(FeedKind.EPOCHS, "epochs", "epochs=1"),
          of(Objective.PREFERENCES, "losses", "")
              .given(Facts.NONE.with(new Facts.Data(true, true))),
          of(Objective.REWARDS, "rewards", "rewards.scores=[exact] model.init=model")
              .on("epochs=auto"),
          of(Objective.OTHER, "appendix/methods#losses-for-classifiers", "loss.kind=noisy-softmax"),
          // No key asks for them: a worker's model and data show that it has some.
          of(SharedModelKind.PARTIAL, "../extensions/tables-images/README", ""),
          of(PathChoice.MODULES, "../extensions/paths/README", "paths.modules=2"),
          of(ExchangeKind.ASYNC, "concepts", "strategy=async"),
          of(ExchangeKind.SYNC, "concepts", SYNC),
          of(
              RegionChoice.REGIONS,
              "../extensions/regions/README",
              "strategy=async regions.names=[eu,us]"),
          of(ExchangeKind.PEERS, "gossip", "strategy=gossip"),
          of(ExchangeKind.OWN, "bring-your-own", "strategy=com.example.MyStrategy"),
          of(Round.PHASES, "appendix/optimizers", "inner.optimizer=savic inner.global=true")
              .on(SYNC),
          of(PrivacyChoice.NOISE, "../extensions/privacy/README", "privacy.epsilon=8").on(SYNC),
          of(PrivacyChoice.MASKS, "../extensions/privacy/README", "privacy.secure-aggregation=true")
              .on(SYNC),
          of(PrivacyChoice.PERSONAL, "../extensions/privacy/README", "privacy.personal=[head]"),
          of(Refinement.CURRICULUM, "appendix/methods#curricula", "data.order=curriculum"),
          of(Refinement.TRANSFORM, "epochs", "data.transform=token-noise"),
          of(Refinement.PARTITION, "configuration", "data.partition=dirichlet"),
          of(Refinement.SHARD_COUNT, "configuration", "shards.count=4"),
          of(Refinement.SHARD_CHOICE, "configuration", "shards.choice=least-visited"),
          of(Refinement.SHARD_SCHEDULE, "configuration", "schedule.scope=shard"),
          of(Refinement.STREAMED_TEXT, "pretraining", "data.stream=on"),
          of(Refinement.SHARING_LOSS, "appendix/methods#losses-for-classifiers", "loss.kind=fedbr"),
          of(Refinement.GLOBAL_BATCH, "configuration", "local-steps.schedule=global-batch")
              .on(SYNC),
          of(Refinement.AGREEMENT, "concepts", "outer.weight=by-agreement").on("outer.rule=sgd"),
          of(Refinement.ESTIMATED_GRADIENTS, "appendix/optimizers", "inner.gradient.source=zo-sgd"),
          of(Refinement.CHOSEN_GRADIENTS, "appendix/optimizers", "inner.optimizer=entropy-sgd"),
          of(Refinement.NEWTON, "appendix/optimizers", "inner.optimizer=newton inner.global=false"),
          of(Refinement.GOSSIP_OPTIMIZER, "gossip", "strategy=gossip gossip.method=qg"),
          of(Refinement.CODEC, "slow-links", "exchange.codec=8-bit"),
          of(
              Refinement.OVERLAPPED_ROUNDS,
              "slow-links#overlap",
              "strategy=sync exchange.overlap=true"),
          of(Refinement.DIRECT_ROUTE, "slow-links#the-direct-exchange", "exchange.route=direct")
              .on("outer.weight=by-agreement outer.rule=sgd exchange.codec=auto"),
          of(Refinement.CODEC_ON_DEVICE, "slow-links", "exchange.on-device=true"),
          of(
                  Refinement.ROBUST_AGGREGATION,
                  "assumptions#robust-aggregation",
                  "outer.aggregation.rule=median")
              .on(SYNC + " outer.rule=fedbuff"),
          of(Refinement.CLIPPED_PUSHES, "assumptions#robust-aggregation", "outer.clip.norm=5"),
          of(Refinement.WEIGHTED_PUSHES, "configuration", "outer.averaging=tokens"),
          of(Refinement.AVERAGED_MODEL, "configuration", "outer.average=0.9"),
          of(Refinement.COMPENSATION, "configuration", "staleness.compensation=0.1"),
          of(
              Refinement.OWN_MAILBOX,
              "bring-your-own#mailboxes",
              "mailbox=own mailboxes.own.policy=" + FickleMailbox.class.getName()),
          of(
              RegionChoice.SIMULATED,
              "../extensions/regions/README",
              "strategy=async simulation.regions.servers=true simulation.regions.count=2"),
          of(Refinement.FAULTS, "testing#injecting-faults", "faults.enabled=true"),
          of(Refinement.HISTORY, "testing", "history.record=true"),
          of(Refinement.GUEST, "machines#routes", "").given(Facts.of(Circumstance.GUEST)),
          of(Refinement.STANDBY, "cluster", "").given(Facts.of(Circumstance.STANDBY)));

  /** Those that answer a question. */
  static final List<ChoiceExample> MAIN =
      ALL.stream().filter(e -> e.choice.terms().question() != null).toList();

  private static ChoiceExample of(Choice choice, String page, String settings) {
    return new ChoiceExample(choice, page, settings, "", Facts.NONE);
  }

  private ChoiceExample on(String usual) {
    return new ChoiceExample(choice, page, settings, usual, facts);
  }

  private ChoiceExample given(Facts known) {
    return new ChoiceExample(choice, page, settings, base, known);
  }

  String name() {
    return choice.terms().name();
  }
}
