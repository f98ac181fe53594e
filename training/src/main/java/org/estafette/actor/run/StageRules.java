package org.estafette.actor.run;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.MethodChoice;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.StagesSection;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.ChainCheck;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.train.InnerOptimizer;

/** What a chain of stages cannot do. */
public final class StageRules {
  private StageRules() {}

  /**
   * Refuses what the configuration alone rules out, if the run asks for stages.
   *
   * @throws ConfigException with the reason
   */
  public static void check(RunConfig config) {
    if (config.stages().fixed()) {
      Optional<String> conflict = conflict(config);
      if (conflict.isPresent()) {
        throw refusal(config, conflict.get());
      }
    }
  }

  static ConfigException refusal(RunConfig config, String conflict) {
    return new ConfigException(
        "this run cannot have " + config.stages().count() + " stages: " + conflict);
  }

  /** Why the run cannot have stages, with what to do; empty if it can. */
  static Optional<String> conflict(RunConfig config, ConfiguredModel model) {
    return conflict(config).or(() -> ofModel(config, model));
  }

  private static Optional<String> conflict(RunConfig config) {
    if (config.model().external()) {
      return Optional.of(
          "only your program knows the layers of its model; train with --model instead, or leave"
              + " out --stages");
    }
    if (config.withoutServer()) {
      return Optional.of(
          "a chain gets its parameters from a server, and strategy = "
              + config.strategyKind()
              + " has none; choose async or sync");
    }
    if (config.regions().enabled()) {
      return Optional.of(
          "a chain's worker runs at the coordinator, so its tensors would leave their region; leave"
              + " out --stages or --regions");
    }
    if (config.paths().enabled()) {
      return Optional.of(
          "paths divide the model already, and a worker holds its path whole; leave out --stages or"
              + " --paths");
    }
    if (config.core().enabled()) {
      return Optional.of(
          "a stage knows no core, and would train only the full model; leave out --stages, or"
              + " core.width and core.layers");
    }
    // With auto, a node that joins would become a stage without anybody having asked.
    if (!config.files().serveData()
        && (config.stages().automatic() || StageMemoryPlan.othersCanJoin(config))) {
      return Optional.of(
          "every stage is sent the tokens that it trains on, and this run keeps its data on the"
              + " coordinator; if the other machines may see it, set files.serve-data = true");
    }
    if (ConfiguredBatches.order(config) instanceof Curriculum) {
      return Optional.of(
          "a curriculum needs the loss of single samples, which a chain does not measure; leave out"
              + " --stages or data.order");
    }
    if (ConfiguredMethods.hasStages(config)) {
      return Optional.of(
          "inner.optimizer = "
              + config.inner().optimizer().name()
              + " exchanges vectors of the whole model within a round; choose another, such as"
              + " adamw");
    }
    if (config.exchange().onDevice()) {
      return Optional.of(
          "a chain's push is put together in main memory; leave out exchange.on-device");
    }
    if (config.stages().microBatch() > config.model().stepBatch()) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "stages.micro-batch = %d (expected at most the %d sequences of a step, which is"
                  + " model.batch × model.accumulate)",
              config.stages().microBatch(),
              config.model().stepBatch()));
    }
    return ChainCheck.refusal(optimizer(config));
  }

  private static Optional<String> ofModel(RunConfig config, ConfiguredModel model) {
    Optional<DecoderStages> divided = model.divided();
    if (divided.isEmpty() || !isDivisible(divided.get())) {
      return Optional.of(
          "model.kind = "
              + config.model().kind().name()
              + " cannot be divided (expected gpt, llama, or a model of --model)");
    }
    if (model.needsReference()) {
      return Optional.of(
          "the last stage computes only the cross-entropy, and this run's loss is "
              + model.loss().describe().orElseThrow()
              + "; leave out --stages");
    }
    int layers = divided.get().layers();
    StagesSection stages = config.stages();
    List<LayerRange> ranges = stages.layers();
    if (!ranges.isEmpty() && ranges.getLast().end() != layers) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "stages.layers adds up to %d (expected the model's %d layers)",
              ranges.getLast().end(),
              layers));
    }
    return Math.max(2, stages.count()) <= layers
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "the model has %d %s (expected at least one for each stage)",
                layers,
                layers == 1 ? "layer" : "layers"));
  }

  /** A user's own decoder need not say where its blocks end. */
  private static boolean isDivisible(DecoderStages model) {
    try {
      model.parameters(new LayerRange(0, 1));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  static InnerOptimizer optimizer(RunConfig config) {
    return ConfiguredMethods.trainer(config, 1, null).optimizer();
  }

  static Schedule schedule(RunConfig config) {
    MethodChoice choice = config.stages().schedule();
    return MethodKind.STAGE_SCHEDULE.make(
        choice, provider -> provider.create(MethodKind.STAGE_SCHEDULE.values(choice, provider)));
  }
}
