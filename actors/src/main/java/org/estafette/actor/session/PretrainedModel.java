package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.estafette.format.model.BaseFormat;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelDescription;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.model.StoredAdapter;
import org.estafette.format.tokenizer.PortableTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.notice.Notices;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.rule.Known;
import org.estafette.training.config.rule.Preset;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.model.TransformersWeights;
import org.estafette.training.record.RunFolder;
import org.jspecify.annotations.Nullable;

/**
 * The model that a fine-tune starts from, or whose configuration a run from scratch takes.
 *
 * @param tokenizer the path or name of its tokenizer
 */
public record PretrainedModel(ModelFolder folder, String tokenizer) {
  private static final String COPY = "the file may be a copy of that of another model's run";
  private static final String OPTION = "--model";

  /**
   * Opens a folder, a checkpoint or a name on the Hub. In a resumed run, names keep the commits
   * that it began with.
   *
   * @param base where the base of an adapter is now; null for where the adapter says
   */
  public static PretrainedModel open(Request request, Path model, @Nullable Path base)
      throws IOException {
    UnaryOperator<Path> pinned =
        path -> request.isNew() ? path : BaseSettings.asBegun(request.asBegun(), path);
    ModelFolder folder =
        StoredModel.open(
            checkpointOf(request, pinned.apply(model)), base == null ? null : pinned.apply(base));
    return new PretrainedModel(folder, tokenizer(folder));
  }

  /**
   * A run's folder stands for its recommended model, and in a resume for the one that was taken.
   */
  private static Path checkpointOf(Request request, Path model) throws IOException {
    if (!request.isNew() && Files.isDirectory(new RunFolder(model).checkpoints())) {
      ModelSection begun = request.asBegun().model();
      Path start = Path.of(begun.adapter().isEmpty() ? begun.init() : begun.adapter());
      if (start.startsWith(model.toAbsolutePath().normalize()) && ModelFolder.is(start)) {
        return start;
      }
    }
    return new RecommendedModel(model).orLast(Notices.printer(System.err));
  }

  /** The same without its weights. */
  public static PretrainedModel withoutWeights(Request request, Path model) throws IOException {
    Path pinned = request.isNew() ? model : BaseSettings.asBegun(request.asBegun(), model);
    boolean ofRun = Files.exists(pinned.resolve("config.conf"));
    ModelDescription found =
        ModelDescription.open(ofRun ? CheckpointLocator.open(pinned).folder() : pinned);
    return new PretrainedModel(
        new ModelFolder(found.folder(), found.form(TransformersWeights::shapes), null),
        found.location());
  }

  /** The request with this model, from whose facts the rules take a fine-tune's defaults. */
  public Request addTo(Request request) throws IOException {
    ModelArchitecture form = folder.form();
    StoredAdapter adapter = folder.adapters();
    Settings own =
        Settings.NONE
            .withOption(OPTION, "model.kind", PretrainedProvider.KIND)
            .withOption(OPTION, "model.pretrained.config", form.text())
            .withOption(
                OPTION,
                "model.init",
                request.presets().contains(Preset.FROM_SCRATCH)
                    ? ""
                    : (adapter == null ? folder : adapter.base()).location())
            .withOption(OPTION, "model.adapter", adapter == null ? "" : folder.location())
            .withOption(OPTION, "data.tokenizer", tokenizer)
            .withDerived("model.digest", "", COPY)
            .withDerived("model.lora.config", "", COPY);
    return request
        .withGiven(request.given().over(own))
        .knowing(
            new Known.Model(
                form.width(),
                form.positions(),
                adapter == null ? 0 : adapter.config().rank(),
                BaseFormat.of(folder).map(Object::toString).orElse(null),
                form.layout().parameters()));
  }

  /** An adapter's copy of its base's tokenizer is not used, so that nodes need only the base. */
  private static String tokenizer(ModelFolder folder) throws IOException {
    StoredAdapter adapter = folder.adapters();
    Path own = folder.tokenizerFolder();
    if (adapter == null) {
      return folder.location();
    }
    Path original = adapter.base().tokenizerFolder();
    return own.equals(original) || !isSameTokenizer(own, original)
        ? folder.tokenizerLocation()
        : adapter.base().tokenizerLocation();
  }

  /** Compares the files as a checkpoint would save them, without the settings for sampling. */
  private static boolean isSameTokenizer(Path one, Path other) throws IOException {
    try {
      Map<String, byte[]> ours = PortableTokenizer.files(TokenizerFolder.open(one));
      Map<String, byte[]> theirs = PortableTokenizer.files(TokenizerFolder.open(other));
      return Stream.concat(ours.keySet().stream(), theirs.keySet().stream())
          .filter(name -> !name.equals("generation_config.json"))
          .allMatch(name -> Arrays.equals(ours.get(name), theirs.get(name)));
    } catch (IllegalArgumentException unreadable) {
      return false; // The adapter's own is used, and says what is wrong with it.
    }
  }

  /** Refuses a run that would feed bytes to a model whose tokenizer is missing. */
  public void checkTokenizer(RunConfig config) throws IOException {
    String used = BaseSettings.tokenizer(config);
    if (used.equals(tokenizer)) {
      folder.checkTokenizer(folder.tokenizerFolder());
    } else if (!used.isEmpty() && Files.isDirectory(Path.of(used))) {
      folder.checkTokenizer(Path.of(used));
    }
  }
}
