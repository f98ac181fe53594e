package org.estafette.training.plan;

import static org.estafette.training.plan.Capability.FURTHER_GRADIENTS;
import static org.estafette.training.plan.Capability.GIVEN_TARGETS;
import static org.estafette.training.plan.Capability.NOTHING_KEPT;
import static org.estafette.training.plan.Capability.NO_SUBSERVERS;
import static org.estafette.training.plan.Capability.ONE_OPTIMIZER;
import static org.estafette.training.plan.Capability.ONE_PUSH;
import static org.estafette.training.plan.Capability.OWN_SHARDS;
import static org.estafette.training.plan.Capability.PLAIN_PUSHES;
import static org.estafette.training.plan.Capability.PUSH_ON_DEVICE;
import static org.estafette.training.plan.Capability.RUNS_BATCHES;
import static org.estafette.training.plan.Capability.SERVER;
import static org.estafette.training.plan.Capability.SHARED_SAMPLES;
import static org.estafette.training.plan.Capability.SINGLE_MODEL;
import static org.estafette.training.plan.Capability.SINGLE_PUSHES;
import static org.estafette.training.plan.Capability.VISIBLE_PUSHES;
import static org.estafette.training.plan.Capability.WHOLE_PASSES;
import static org.estafette.training.plan.Capability.WHOLE_PUSHES;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.method.ConfiguredPeers;

/** A setting that answers no question, but works only with some answers. */
@SuppressWarnings("ImmutableEnumChecker") // Terms are immutable.
public enum Refinement implements Choice {
  CURRICULUM(
      (config, _) -> ConfiguredMethods.order(config) instanceof Curriculum,
      key("curriculum", "data.order", "shuffled")
          .needs(RUNS_BATCHES, "a curriculum chooses the samples")
          .needs(WHOLE_PASSES, "a curriculum needs the loss of single samples")
          .needs(GIVEN_TARGETS, "a curriculum ranks the samples by their loss")),

  TRANSFORM(
      (config, _) -> !config.hasDefault("data.transform"),
      key("data transform", "data.transform", "none")
          .needs(RUNS_BATCHES, "a transform changes the run's batches")
          .needs(GIVEN_TARGETS, "a transform changes the targets that are learned")),

  PARTITION(
      (config, _) -> !config.data().partition().name().equals("iid"),
      ofShards("partition", "data.partition")),

  SHARD_COUNT(
      (config, _) -> !config.hasDefault("shards.count"),
      ofShards("number of shards", "shards.count")),

  SHARD_CHOICE(
      // What tuning has chosen gives way to epochs, in which all workers share one shard anyway.
      (config, _) ->
          !config.shards().choice().name().equals("own")
              && config.fixedIn("shards.choice").findAny().isPresent(),
      ofShards("choice of shards", "shards.choice")),

  SHARD_SCHEDULE(
      (config, _) -> config.schedule().perShard(),
      ofShards("schedule for each shard", "schedule.scope")),

  STREAMED_TEXT(
      (config, _) ->
          StreamSection.of(config).enabled() || !StreamSection.of(config).weights().isEmpty(),
      Terms.of(null, "streamed text")
          .asked(
              config ->
                  StreamSection.of(config).weights().isEmpty()
                      ? "data.stream = " + StreamSection.of(config).mode()
                      : StreamSection.WEIGHTS,
              "data.stream = off, and no data.weights")
          .needs(RUNS_BATCHES, "the blocks of a streamed text are dealt with the run's batches")
          .needs(GIVEN_TARGETS, "only plain text is streamed")
          .needs(
              SINGLE_MODEL, "a model of several parts divides all documents before the first step")
          .needs(
              NO_SUBSERVERS,
              "servers in between divide the data into shards, and a streamed text has one for all")
          .needs(NOTHING_KEPT, "all workers share all of a streamed text")
          .limited(Limits::ofStreamedText)),
  SHARING_LOSS(
      (config, facts) -> MethodKind.LOSS.provider(facts.loss(config)).readsOtherShards(),
      Terms.of(null, "loss with shared samples")
          .askedByKey("loss.kind", "no --loss")
          .needs(SHARED_SAMPLES, "this loss reads each shard, and shows a part of it to all")),

  GLOBAL_BATCH(
      (config, _) -> ConfiguredMethods.localSteps(config).updates() > 0,
      key("global batch", "local-steps.schedule", "fixed")
          .needs(RUNS_BATCHES, "this schedule adds up the gradients of several batches")),

  AGREEMENT(
      (config, _) -> config.server().outer().byAgreement(),
      key("weights by agreement", "outer.weight", "by-speed")
          .needs(VISIBLE_PUSHES, "these weights compare the workers' pushes")
          .needs(SINGLE_MODEL, "these weights compare pushes to one model")
          .needs(NO_SUBSERVERS, "these weights compare the pushes of single workers")
          .needs(ONE_PUSH, "these weights compare pushes of one kind")),
  ESTIMATED_GRADIENTS(
      (config, _) -> ConfiguredMethods.optimizer(config) instanceof EstimatedGradients,
      key("estimated gradients", "inner.gradient.source", "backpropagation")
          .needs(
              FURTHER_GRADIENTS, "inner.gradient.source estimates gradients from the whole model")
          .needs(GIVEN_TARGETS, "inner.gradient.source compares losses on the same targets")),

  CHOSEN_GRADIENTS(
      (config, _) -> choosesGradients(ConfiguredMethods.optimizer(config)),
      key("optimizer with further gradients", "inner.optimizer", "adamw")
          .needs(FURTHER_GRADIENTS, "this optimizer takes further gradients of the whole model")
          .needs(GIVEN_TARGETS, "this optimizer takes several gradients on the same targets")),

  NEWTON(
      (config, _) -> config.inner().optimizer().name().equals("newton"),
      key("Newton steps", "inner.optimizer", "adamw")
          .needs(ONE_OPTIMIZER, "newton takes whole rounds and no steps")),

  GOSSIP_OPTIMIZER(
      (config, _) -> ConfiguredPeers.optimizer(config).isPresent(),
      Terms.of(null, "gossip with its own optimizer")
          .asked(config -> "the method " + config.peers().method().name(), "another gossip.method")
          .needs(
              ONE_OPTIMIZER,
              "the method's own optimizer follows the full model from round to round")),

  CODEC(
      (config, _) -> !config.exchange().codec().name().equals("none"),
      Terms.of(null, "compression")
          .asked(
              config -> "exchange.codec = " + config.exchange().codec().name(),
              "exchange.codec = none")
          .needs(ONE_PUSH, "a codec carries its error over from push to push")
          .needs(PLAIN_PUSHES, "a codec rounds a push")),

  OVERLAPPED_ROUNDS(
      (config, _) ->
          config.synchronous() && config.exchange().overlap() != ExchangeSection.Overlap.OFF,
      key("overlap in synchronous rounds", "exchange.overlap", "false")
          .needs(ONE_PUSH, "an overlapped round begins before the server has answered")
          .needs(VISIBLE_PUSHES, "an overlapped round begins before it is known who takes part")
          .needs(
              SINGLE_MODEL, "an overlapped round goes on with the parameters that the worker has")),
  CODEC_ON_DEVICE(
      (config, _) -> config.exchange().onDevice(),
      key("compression on the device", "exchange.on-device", "false")
          .needs(PUSH_ON_DEVICE, "the push is compressed where it was computed")
          .needs(NO_SUBSERVERS, "this key is for workers that compress their own pushes")),

  DIRECT_ROUTE(
      (config, _) -> config.exchange().route() == ExchangeSection.Route.DIRECT,
      key("direct exchange", "exchange.route", "auto")
          .needs(SINGLE_PUSHES, "members sum their pushes for an asynchronous server")
          .needs(WHOLE_PUSHES, "members sum slices of one whole model")
          .needs(NOTHING_KEPT, "members sum slices of all tensors, and see each other's")
          .limited(DirectLimits::broken)),

  ROBUST_AGGREGATION(
      (config, _) -> !config.server().outer().mean(),
      key("robust aggregation", "outer.aggregation.rule", "mean")
          .needs(WHOLE_PUSHES, "this rule compares whole pushes")
          .needs(VISIBLE_PUSHES, "this rule compares whole pushes")),

  CLIPPED_PUSHES(
      (config, _) -> config.server().outer().clip().active(),
      Terms.of(null, "clipped pushes")
          .asked(_ -> "outer.clip", "no outer.clip")
          .needs(ONE_PUSH, "the server holds all pushes to one norm")
          .needs(VISIBLE_PUSHES, "outer.clip has the server measure each push")),

  WEIGHTED_PUSHES(
      (config, _) -> config.server().outer().byTokens(),
      key("weighted pushes", "outer.averaging", "uniform")
          .needs(PLAIN_PUSHES, "each push gets its own weight")),

  AVERAGED_MODEL(
      (config, _) -> config.server().outer().average() != 0,
      key("averaged model", "outer.average", "off")
          .needs(SINGLE_MODEL, "the average is that of a single model")),

  COMPENSATION(
      (config, _) -> config.server().staleness().compensation() != 0,
      key("delay compensation", "staleness.compensation", "0")
          .needs(SINGLE_MODEL, "the server keeps a copy of the model for each worker")),

  OWN_MAILBOX(
      (config, _) -> ConfiguredMailbox.hasOwnMethod(config),
      key("your own mailbox", "mailbox", "auto")
          .needs(SINGLE_PUSHES, "a Mailbox of your own decides when pushes form a result")
          .needs(SINGLE_MODEL, "a Mailbox of your own works on one model")),

  FAULTS(
      (config, _) -> config.faults().enabled(),
      Terms.of(null, "injected faults")
          .asked(_ -> "injected faults", "no --faults")
          .needs(NO_SUBSERVERS, "a fault plan knows only workers and the main server")),

  HISTORY(
      (config, _) -> config.output().history().record(),
      key("history", "history.record", "false")
          .needs(NO_SUBSERVERS, "the history's checks follow each push into a single model")),

  GUEST(
      (_, facts) -> facts.has(Circumstance.GUEST),
      Terms.of(null, "guests")
          .asked(_ -> "a node that would be a guest", "the direct route, for example in a VPN")
          .needs(NO_SUBSERVERS, "all tensors of a guest pass through the coordinator")),

  STANDBY(
      (_, facts) -> facts.has(Circumstance.STANDBY),
      Terms.of(null, "standby")
          .asked(_ -> "--standby", "no --standby")
          .needs(SERVER, "a standby needs a server to take over"));

  private final BiPredicate<RunConfig, Facts> asked;
  private final Terms terms;

  Refinement(BiPredicate<RunConfig, Facts> asked, Terms terms) {
    this.asked = asked;
    this.terms = terms;
  }

  @Override
  public Terms terms() {
    return terms;
  }

  static List<Refinement> of(RunConfig config, Facts facts) {
    return Stream.of(values()).filter(one -> one.asked.test(config, facts)).toList();
  }

  private static Terms key(String name, String key, String usual) {
    return Terms.of(null, name).askedByKey(key, key + " = " + usual);
  }

  private static Terms ofShards(String name, String key) {
    return Terms.of(null, name)
        .askedByKey(key, "no " + key)
        .needs(OWN_SHARDS, "this key is for workers with shards of their own");
  }

  private static boolean choosesGradients(InnerOptimizer optimizer) {
    return optimizer.choosesGradients() && !(optimizer instanceof EstimatedGradients);
  }
}
