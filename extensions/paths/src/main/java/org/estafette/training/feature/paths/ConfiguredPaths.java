package org.estafette.training.feature.paths;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.path.Router;
import org.estafette.algorithm.path.modules.LocalModules;
import org.estafette.algorithm.path.modules.ModulePlacement;
import org.estafette.algorithm.path.modules.PathModel;
import org.estafette.format.data.file.Phrases;
import org.estafette.memory.Precision;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.Feed;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.ModelSpec;

/** The levels, the router and the modules of a run with paths. */
public final class ConfiguredPaths {
  /** Even in a short run, each path gets about this many turns. */
  private static final int TURNS = 8;

  private final RunConfig config;
  private final List<LayerRange> layers;
  private final PathPlan plan;
  private final Router router;

  /**
   * The paths of a run whose router is fitted.
   *
   * @throws ConfigException if the model cannot be divided like this
   */
  ConfiguredPaths(RunConfig config, ModelSpec model) {
    PathShape shape = PathsSection.of(config).shape().orElseThrow();
    this.config = config;
    this.layers = layers(config, shape, PathPlan.blocks(model.base()));
    this.plan = PathPlan.of(shape, model.trained(), layers);
    this.router = RoutedData.router(config);
  }

  static ConfigException refusal(RunConfig config, String with) {
    return new ConfigException(
        "--paths " + PathsSection.of(config).shape().orElseThrow() + " with " + with);
  }

  private static List<LayerRange> layers(RunConfig config, PathShape shape, int blocks) {
    if (blocks < shape.levels()) {
      throw refusal(
          config,
          Texts.format(
              "a model of %s (expected a built-in language model with at least one layer for each"
                  + " of the %s levels)",
              Phrases.count(blocks, "layer"), shape.levels()));
    }
    List<LayerRange> ranges = new ArrayList<>();
    int end = 0;
    for (int size : PathsSection.of(config).layers()) {
      ranges.add(new LayerRange(end, end + size));
      end += size;
    }
    if (!ranges.isEmpty() && end != blocks) {
      throw refusal(
          config,
          Texts.format(
              "paths.layers = %s (expected a sum of %s, the model's layers)",
              PathsSection.of(config).layers(), blocks));
    }
    return ranges.isEmpty() ? PathPlan.evenly(blocks, shape.levels()) : List.copyOf(ranges);
  }

  public PathPlan plan() {
    return plan;
  }

  public Router router() {
    return router;
  }

  /** A new outer optimizer for a module, which only a part of the workers train. */
  OuterOptimizer newOptimizer(int module) {
    return optimizer(config, plan.shape().level(module), plan.module(module).length());
  }

  static OuterOptimizer optimizer(RunConfig config, int level, long length) {
    PathShape shape = PathsSection.of(config).shape().orElseThrow();
    int workers = Math.ceilDiv(config.server().outer().workers(), shape.choices().get(level));
    return ConfiguredMethods.rule(config, length, Precision.FLOAT32, workers);
  }

  List<String> optimizerVectors() {
    return List.copyOf(optimizer(config, 0, 1).vectors().keySet());
  }

  public ModulePlacement placement() {
    return new ModulePlacement(plan, 1 + optimizerVectors().size());
  }

  /** A store in this process, which takes memory only for the modules that are written to it. */
  LocalModules newStore() {
    return new LocalModules(plan, Precision.FLOAT32, this::newOptimizer);
  }

  /**
   * A server's model.
   *
   * @param steps of the whole run
   */
  PathModel newModel(ModuleStore store, Dataset data, long steps) {
    int paths = plan.shape().paths();
    return new PathModel(
        plan,
        Precision.FLOAT32,
        store,
        optimizerVectors(),
        new PathModel.Rules(
            IntStream.range(0, paths).mapToObj(data::shardTokens).toList(),
            PathsSection.of(config).rescale(),
            Math.clamp(steps / paths / TURNS, 1, PathsSection.of(config).turn()),
            // A length that follows from the data's size is a number of passes over each shard.
            config.data().size() > 0));
  }

  String describe() {
    String levels =
        IntStream.range(0, layers.size())
            .mapToObj(level -> plan.shape().choices().get(level) + " for " + layers.get(level))
            .collect(Collectors.joining(" and "));
    return Texts.format(
        "%d through %d modules (%s), %,d parameters in all",
        plan.shape().paths(), plan.shape().modules(), levels, plan.parameters());
  }

  String describeShards(Dataset data) {
    double all = Feed.size(config, data);
    String shares =
        IntStream.range(0, data.shards())
            .mapToObj(path -> String.valueOf(Math.round(100 * data.shardTokens(path) / all)))
            .collect(Collectors.joining(", "));
    return Texts.format(
        "reads %s tokens of a document; the paths get %s %% of the data", router.prefix(), shares);
  }
}
