package org.estafette.extension.cores;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.model.Core;
import org.estafette.cli.model.ModelPart;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.Transformers;
import org.estafette.format.model.TransformersFiles;
import org.estafette.format.safetensors.Dtype;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.ModelExport;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.core.CoreArchitecture;
import org.estafette.training.feature.core.CoreEngine;
import org.estafette.training.feature.core.CoreSection;
import org.estafette.training.feed.DataUse;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/** The core of a run's language model, as an ordinary model in a temporary folder. */
final class StoredCore implements ModelPart {
  private final Path model;
  private final @Nullable Path base;
  private @Nullable Path temporary;

  private StoredCore(Path model, @Nullable Path base) {
    this.model = model;
    this.base = base;
  }

  /**
   * @param wanted whether {@code --core} is given
   */
  static Optional<ModelPart> find(Path model, @Nullable Path base, boolean wanted) {
    if (wanted
        && StoredModel.runConfig(model)
            .map(ConfigReader::recorded)
            .filter(run -> !CoreSection.of(run).enabled())
            .isPresent()) {
      throw none(model);
    }
    return wanted ? Optional.of(new StoredCore(model, base)) : Optional.empty();
  }

  @Override
  public String name() {
    return "the core model";
  }

  @Override
  public ModelFolder open() throws IOException {
    return StoredModel.open(model, base);
  }

  /** The error for {@code --core} with a model that has none. */
  static ConfigException none(Path model) {
    return new ConfigException(
        "--core with "
            + model
            + ", which has none (expected a run that was trained with core.width or core.layers,"
            + " or a checkpoint in its folder)");
  }

  /** The configuration of a checkpoint's run, which must have a core. */
  private static RunConfig runOf(Path checkpoint) {
    Path conf = RunFolder.ofCheckpoint(checkpoint).config();
    if (StoredModel.isExternal(checkpoint) || !Files.isRegularFile(conf)) {
      throw none(checkpoint);
    }
    RunConfig run = ConfigReader.recorded(conf);
    if (!CoreSection.of(run).enabled()) {
      throw none(checkpoint);
    }
    return run;
  }

  /** The core of a model that transformers does not know. Its shape may depend on the data. */
  @Override
  public Optional<ModelExport> bareWeights() throws IOException {
    StoredCheckpoint checkpoint =
        StoredModel.isExternal(model) ? null : CheckpointLocator.open(model);
    if (checkpoint == null || ModelFolder.is(checkpoint.folder())) {
      return Optional.empty();
    }
    RunConfig run = runOf(checkpoint.folder());
    try (RunParts parts =
        RunBuilder.open(run, new DataUse.Measured(false), ReadProgress.NONE, _ -> {})) {
      Core core = ((CoreEngine) parts.engine()).slices();
      Float32Vector values = core.cutFrom(StateCheckpoints.parameters(checkpoint, parts.model()));
      return Optional.of(
          new ModelExport(
              core.layout(), values::view, Map.of(), UnaryOperator.identity(), Map.of(), Map.of()));
    }
  }

  /** The core of a checkpoint, with adapters merged. */
  @Override
  public ModelFolder cut(ModelFolder full) throws IOException {
    ModelArchitecture form =
        CoreArchitecture.of(full.form(), CoreSection.of(runOf(full.path())).size().orElseThrow());
    temporary = Files.createTempDirectory("estafette-core-");
    Path folder = temporary.resolve("core");
    TransformersFiles beside =
        full.hasTokenizer()
            ? TransformersFiles.of(form.content(), full.tokenizer())
            : TransformersFiles.of(form.content());
    new ModelExport(
            form.layout(),
            new Slices(full)::of,
            Map.of(),
            Transformers.names(),
            beside.config(),
            beside.files())
        .write(folder, Dtype.F32);
    // A chat ends with Ctrl+C.
    Folders.walk(temporary).forEach(file -> file.toFile().deleteOnExit());
    return ModelFolder.open(folder);
  }

  /** Reads one tensor at a time, so that the full model need not fit in memory. */
  private static final class Slices {
    private final ModelFolder full;
    private final Layout layout;
    private final Float32Vector whole;
    private final Float32Vector part;

    Slices(ModelFolder full) {
      this.full = full;
      this.layout = full.form().layout();
      long largest = layout.tensors().stream().mapToLong(TensorSpec::size).max().orElse(0);
      this.whole = Float32Vector.allocate(largest + Layout.ALIGNMENT);
      this.part = Float32Vector.allocate(largest + Layout.ALIGNMENT);
    }

    Float32Vector of(TensorSpec tensor) throws IOException {
      TensorSpec stored = layout.get(tensor.name());
      full.readTensor(stored, whole);
      Core slice = Core.of(alone(stored), alone(tensor), full.form().config()::stacked);
      slice.gather(first(whole, slice.full().length()), first(part, slice.layout().length()));
      return first(part, tensor.size());
    }

    private static Layout alone(TensorSpec tensor) {
      int[] shape = tensor.shape().stream().mapToInt(Integer::intValue).toArray();
      return Layout.builder().add(tensor.name(), shape).build();
    }

    private static Float32Vector first(Float32Vector vector, long elements) {
      return Float32Vector.wrap(vector.segment().asSlice(0, Float.BYTES * elements));
    }
  }

  @Override
  public void close() throws IOException {
    if (temporary != null) {
      Platform.current().files().deleteTreeUnlessInUse(temporary);
    }
  }
}
