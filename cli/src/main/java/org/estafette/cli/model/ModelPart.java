package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.estafette.actor.session.StoredModel;
import org.estafette.cli.options.OptionProvider;
import org.estafette.format.model.ModelFolder;
import org.estafette.training.checkpoint.ModelExport;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * What a command takes of a stored model: all of it, or the part that an extension chooses. The
 * folders that it returns can be read until it is closed.
 */
public interface ModelPart extends AutoCloseable {
  /** Options that choose a part. A model has parts of at most one provider. */
  interface Provider extends OptionProvider {
    /**
     * Empty if the command is to take the whole model. Nothing is opened yet.
     *
     * @param base the value of {@code --base}; null if it is not given
     * @throws ConfigException if the model lacks the part that the options ask for
     */
    Optional<ModelPart> find(Path model, @Nullable Path base) throws IOException;
  }

  /** Options of {@code checkpoint export}. */
  interface OfExport extends Provider {}

  /** Options of {@code generate}. */
  interface OfGenerate extends Provider {}

  /** What it is, in words for the card of an export; empty for the whole model. */
  default String name() {
    return "";
  }

  /** The language model that it is or lies in. */
  ModelFolder open() throws IOException;

  /** Takes it out of what {@link #open} has returned. */
  default ModelFolder cut(ModelFolder full) throws IOException {
    return full;
  }

  /** Its tensors, if it is no language model and can be exported all the same. */
  default Optional<ModelExport> bareWeights() throws IOException {
    return Optional.empty();
  }

  /** Finds the model that continues a prompt, if that depends on the prompt. */
  default Optional<Function<int[], ModelFolder>> byPrompt() {
    return Optional.empty();
  }

  @Override
  default void close() throws IOException {}

  /** The part that the options of a command choose. Every provider checks its own. */
  static ModelPart chosen(List<? extends Provider> providers, Path model, @Nullable Path base)
      throws IOException {
    ModelPart chosen = () -> StoredModel.open(model, base);
    for (Provider provider : providers) {
      chosen = provider.find(model, base).orElse(chosen);
    }
    return chosen;
  }
}
