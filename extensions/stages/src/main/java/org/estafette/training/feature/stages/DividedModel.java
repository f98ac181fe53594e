package org.estafette.training.feature.stages;

import java.io.IOException;
import java.util.function.Consumer;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.device.Device;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.FrozenModel;
import org.jspecify.annotations.Nullable;

/** The configured model as a stage host sees it: made from the configuration, without any file. */
final class DividedModel {
  private final RunConfig config;
  private final Dataset dataset;
  private final Device device;
  private final Layout architecture;
  private final @Nullable LoraLayout adapters;

  /** The model without weights, which only gives sizes and layouts. */
  private final DecoderStages shapes;

  DividedModel(RunConfig config, Dataset dataset, Device device) {
    this.config = config;
    this.dataset = dataset;
    this.device = device;
    try (Model probe =
        ConfiguredModel.architecture(config.model(), dataset, device, limits(1, false))) {
      this.architecture = probe.layout();
      this.adapters = FrozenModel.adapters(config, probe).orElse(null);
    }
    StoredWeights none =
        new StoredWeights(
            Layout.builder().build(),
            tensor -> {
              throw new AssertionError(tensor);
            });
    this.shapes = divide(new FrozenBase(device, none), limits(1, false));
  }

  /**
   * For a node, which has no data.
   *
   * @throws ConfigException if the result is not the coordinator's model
   */
  static DividedModel withoutData(RunConfig config, Device device, StageFacts facts) {
    Dataset sizes = new VocabularyOnly(facts.vocabulary(), config.model().context());
    DividedModel model = new DividedModel(config, sizes, device);
    Layout trained = model.adapters == null ? model.architecture : model.adapters.adapters();
    if (trained.parameters() != facts.parameters()) {
      throw ConfigException.formatted(
          "this node's model has %,d parameters to train (expected the run's %,d); leave out"
              + " this node's own settings of the model",
          trained.parameters(), facts.parameters());
    }
    return model;
  }

  int layers() {
    return shapes.layers();
  }

  int width() {
    return shapes.width();
  }

  /** Where a node takes frozen weights from; without adapters it is never asked. */
  StageBase.Loader loader(StageFiles source, Consumer<Notice> notices) {
    return adapters == null
        ? source::weights
        : new BaseLoader(config, architecture, adapters, source, notices);
  }

  /** The model with the frozen weights of that range, which it loads into the base. */
  DecoderStages on(StageBase base, LayerRange range, int length, boolean recompute)
      throws IOException {
    return divide(
        adapters == null ? null : base.of(shapes.baseTensors(range), range.end() == layers()),
        limits(length, recompute));
  }

  private TextLimits limits(int length, boolean recompute) {
    return ConfiguredModel.limits(config.model(), length, recompute);
  }

  private DecoderStages divide(@Nullable FrozenBase base, TextLimits limits) {
    Model plain = ConfiguredModel.architecture(config.model(), dataset, device, limits);
    try (Model model =
        adapters == null || base == null
            ? plain
            : FrozenModels.adapted(device, (LanguageModel) plain, adapters, base)) {
      return FrozenModels.decoder(model)
          .map(DecoderStages::new)
          .orElseThrow(() -> new ConfigException("this node's model cannot be divided"));
    }
  }
}
