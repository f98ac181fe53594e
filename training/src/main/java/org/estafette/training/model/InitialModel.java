package org.estafette.training.model;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;
import org.estafette.format.model.AdapterConfig;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.format.tokenizer.HubTokenizer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ModelSection;
import org.jspecify.annotations.Nullable;

/** A run's initial parameters: a file, optionally with a config.json next to it, or a folder. */
public final class InitialModel {
  private static final String CONFIG = "config.json";

  private InitialModel() {}

  /**
   * Writes {@code model.safetensors}.
   *
   * @param config contents of the config.json next to it; empty for none
   * @return the file
   */
  public static Path write(Path folder, Layout layout, Float32Vector parameters, String config)
      throws IOException {
    Files.createDirectories(folder);
    Path file = folder.resolve("model.safetensors");
    try (FileChannel out =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      new SafetensorsWriter()
          .add(layout, parameters)
          .writeTo(bytes -> {
            while (bytes.hasRemaining()) {
              out.write(bytes);
            }
          });
    }
    if (!config.isEmpty()) {
      Files.writeString(folder.resolve(CONFIG), config);
    }
    return file;
  }

  /** The tensors in a file, in its order, without counts and other integers. */
  public static Layout layout(Path file) throws IOException {
    Layout.Builder layout = Layout.builder();
    try (SafetensorsFile tensors = SafetensorsFile.open(file)) {
      for (StoredTensor tensor : tensors.tensors()) {
        if (tensor.dtype().isFloating()) {
          layout.add(tensor.name(), tensor.shape().stream().mapToInt(Math::toIntExact).toArray());
        }
      }
    }
    return layout.build();
  }

  /**
   * Whether a script's tensor of some name can get its initial values.
   *
   * @param init {@code model.init}; empty if the script's own values count
   */
  public static Predicate<String> provides(String init) throws IOException {
    if (init.isEmpty()) {
      return _ -> true;
    }
    if (!Files.isRegularFile(Path.of(init))) {
      return _ -> false;
    }
    return layout(Path.of(init)).tensors().stream()
            .map(TensorSpec::name)
            .collect(Collectors.toSet())
        ::contains;
  }

  /**
   * Reads the model in {@code model.init}, with {@code model.adapter} merged into it.
   *
   * @param names maps tensor names of the layout to those in a single file
   * @throws UncheckedIOException if it cannot be read, or is a different model
   */
  static Float32Vector read(ModelSection m, Layout layout, UnaryOperator<String> names) {
    return Uncheck.get(() -> {
      Path init = HubModel.folder(Path.of(m.init()));
      ModelFolder folder = checked(m, init, layout);
      Float32Vector parameters = Float32Vector.allocate(layout.length());
      if (folder == null) {
        try (SafetensorsFile tensors = SafetensorsFile.open(init)) {
          tensors.readInto(layout, parameters, names);
        }
      } else {
        folder.readInto(layout, parameters, Set.of());
      }
      return parameters;
    });
  }

  /**
   * As {@link #read}, but leaves the weights in their files, and an adapter that is trained on
   * unmerged.
   *
   * @param replaced tensors that an adapter replaces
   */
  public static BaseWeights frozen(
      ModelSection m, Layout layout, UnaryOperator<String> names, Set<String> replaced) {
    return Uncheck.get(() -> {
      Path init = HubModel.folder(Path.of(m.init()));
      ModelFolder folder = checked(m, init, layout);
      return folder == null
          ? BaseWeights.ofFile(init, layout, names)
          : BaseWeights.merged(folder, layout, replaced);
    });
  }

  /** Refuses any model but the run's, and gives the folder to read; null for a single file. */
  private static @Nullable ModelFolder checked(ModelSection m, Path init, Layout layout)
      throws IOException {
    if (!Files.exists(init)) {
      throw new NoSuchFileException(
          init.toString(),
          null,
          "no such file or folder (expected the model that model.init names); if it has moved,"
              + " say where it is with --base DIR");
    }
    ModelFolder folder = Files.isDirectory(init) ? ModelFolder.open(init) : null;
    FileDigests.parse(m.digest()).checkModel(init);
    boolean trainedOn = m.lora().isPresent() && !m.loraConfig().isEmpty();
    if (!m.adapter().isEmpty() && !trainedOn) {
      folder = adapter(m);
    }
    // An adapter may untie its base or add tokens; its own layout is checked where it is read.
    if (folder != null && !trainedOn) {
      check(folder, layout, m);
    }
    return folder;
  }

  /**
   * Maps the names of a model's tensors to those by which its adapters know them.
   *
   * @param usual those of a model that is no part of a multimodal one
   */
  static UnaryOperator<String> moduleNames(ModelSection m, UnaryOperator<String> usual) {
    return Uncheck.get(() -> {
      Path init = HubModel.folder(Path.of(m.init()));
      ModelFolder folder = ModelFolder.is(init) ? ModelFolder.open(init) : null;
      return folder != null && folder.form().isNested() ? folder.form().moduleNames() : usual;
    });
  }

  private static void check(ModelFolder folder, Layout layout, ModelSection m) throws IOException {
    // model.pretrained.config may be a copy of a config.json that ties a head with values of its
    // own. The run's setting then decides.
    boolean asDeclared =
        m.kind().name().equals(PretrainedProvider.KIND)
            && folder.declaredForm().layout().equals(layout);
    if (!asDeclared && !folder.form().layout().equals(layout)) {
      throw new CheckpointException(
          Texts.format(
              "%s has a model with %s (expected %s, according to model.kind and its options)",
              folder.path(), folder.form().layout(), layout));
    }
  }

  private static ModelFolder adapter(ModelSection m) throws IOException {
    if (!ModelFolder.hasAdapters(HubModel.folder(Path.of(m.adapter())))) {
      throw new CheckpointException(
          "model.adapter=" + m.adapter() + " (expected a folder with " + AdapterConfig.NAME + ")");
    }
    return ModelFolder.open(Path.of(m.adapter()), Path.of(m.init()));
  }

  /**
   * Reads the tensors of {@code model.adapter}, to train them on.
   *
   * @param model the layout of the run's model, which the adapted one must have
   * @throws UncheckedIOException if they cannot be read, or are not those of the layout
   */
  static Float32Vector readAdapter(ModelSection m, Layout model, Layout layout) {
    return Uncheck.get(() -> {
      ModelFolder folder = adapter(m);
      check(folder, model, m);
      return Objects.requireNonNull(folder.adapters()).parameters(layout);
    });
  }

  /** Throws an {@link UncheckedIOException} naming the file if the model is not the run's first. */
  static void checkModel(ModelSection m) {
    Uncheck.run(() -> FileDigests.parse(m.digest()).checkModel(HubModel.folder(Path.of(m.init()))));
  }

  /** As {@link #checkModel}, for the tokenizer. */
  static void checkTokenizer(RunConfig config) {
    Uncheck.run(() ->
        FileDigests.parse(config.model().digest())
            .checkTokenizer(HubTokenizer.folder(Path.of(BaseSettings.tokenizer(config)))));
  }

  /**
   * The generation_config.json of the run's adapter, or else of its model; null if there is none.
   * It fetches nothing, since a resumed run may do without the model that it began with.
   */
  static byte @Nullable [] generationConfig(ModelSection m) {
    return Uncheck.get(
            () -> {
              for (String location : List.of(m.adapter(), m.init())) {
                Path folder = location.isEmpty() ? null : HubModel.cachedFolder(Path.of(location));
                byte[] file = folder == null ? null : ModelFolder.generationConfigIn(folder);
                if (file != null) {
                  return Optional.of(file);
                }
              }
              return Optional.<byte[]>empty();
            })
        .orElse(null);
  }

  /** The config.json next to a model's file; empty if there is none. */
  static Map<String, Object> siblingConfig(Path model) {
    Path config = model.resolveSibling(CONFIG);
    if (!Files.exists(config)) {
      return Map.of();
    }
    TypeReference<LinkedHashMap<String, Object>> type = new TypeReference<>() {};
    return Uncheck.get(() -> new ObjectMapper().readValue(config.toFile(), type));
  }
}
