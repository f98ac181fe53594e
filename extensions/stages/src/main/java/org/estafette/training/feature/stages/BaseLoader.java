package org.estafette.training.feature.stages;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.Transformers;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.model.InitialModel;
import org.jspecify.annotations.Nullable;

/** Where a stage host takes frozen weights from: a copy on its own disk, or else the run. */
final class BaseLoader implements StageBase.Loader {
  private final RunConfig config;
  private final StageFiles source;
  private final Consumer<Notice> notices;

  /** This machine's copy of the run's model; null if it has none. */
  private final @Nullable BaseWeights copy;

  private @Nullable StoredWeights mapped;

  /**
   * Checks a copy, if there is one.
   *
   * @param whole the tensors of the model without adapters
   * @throws ConfigException if the user has named a copy that is not the run's model
   */
  BaseLoader(
      RunConfig config,
      Layout whole,
      LoraLayout adapters,
      StageFiles source,
      Consumer<Notice> notices) {
    this.config = config;
    this.source = source;
    this.notices = notices;
    this.copy = source.copy().map(path -> checked(path, whole, adapters)).orElse(null);
  }

  private @Nullable BaseWeights checked(Path path, Layout whole, LoraLayout adapters) {
    ModelSection m = config.model();
    String where = VisibleText.of(path.toString());
    // Merging an adapter would take the memory of the whole model.
    if (m.digest().isEmpty() || (!m.adapter().isEmpty() && m.loraConfig().isEmpty())) {
      notices.accept(
          Notice.note(
              "the run's model cannot be recognised in "
                  + where
                  + ", so this stage fetches its layers"));
      return null;
    }
    try {
      RunConfig here = config.withDerived("model.init", path, "this machine's copy");
      BaseWeights weights =
          InitialModel.frozen(
              here.model(), whole, Transformers.names(), Set.copyOf(adapters.inFull()));
      notices.accept(Notice.of(Label.FILES, "the model is " + where));
      return weights;
    } catch (UncheckedIOException e) {
      String why =
          VisibleText.of(String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
      if (config.isSet("model.init")) {
        throw new ConfigException(
            Texts.format(
                "--base %s is not the run's model (%s); leave the option out, and this node fetches"
                    + " its layers from the coordinator",
                where, why),
            e);
      }
      notices.accept(
          Notice.note(
              where + " is not the run's model (" + why + "), so this stage fetches its layers"));
      return null;
    }
  }

  @Override
  public StoredWeights load(Layout tensors) throws IOException {
    if (copy == null) {
      return source.weights(tensors);
    }
    if (mapped == null) {
      mapped = copy.open(config.model().base(), notices);
    }
    StoredWeights all = mapped;
    return new StoredWeights(tensors, tensor -> all.get(tensor.name()));
  }
}
