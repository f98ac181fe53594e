package org.estafette.training.feature.stages;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.estafette.format.chat.VisibleText;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.ExtraFiles;
import org.estafette.training.files.ListedFile;

/**
 * What a stage host fetches: the tensors of its layers, and nothing else. Each layer is an entry of
 * the cache, so a range that changes fetches only what is new. Its methods may block for long.
 */
public final class StageFiles implements AutoCloseable {
  private final RunConfig config;
  private final ExtraFiles files;
  private final StageFacts facts;

  private StageFiles(RunConfig config, ExtraFiles files) throws IOException {
    this.config = config;
    this.files = files;
    this.facts = files.description(ServedStages.FACTS, StageFacts.class);
  }

  /**
   * Asks the coordinator for the facts of its run.
   *
   * @param files are closed with the result
   * @return empty if the run cannot have stages
   */
  public static Optional<StageFiles> of(RunConfig config, ExtraFiles files) throws IOException {
    try {
      return Optional.of(new StageFiles(config, files));
    } catch (FileNotFoundException e) {
      return Optional.empty();
    }
  }

  public StageFacts facts() {
    return facts;
  }

  /** Where this machine may have a copy of {@code model.init}; it has not been checked. */
  public Optional<Path> copy() {
    return ExtraFiles.copyOfModel(config);
  }

  /**
   * These tensors of the frozen model, in the run's format. Those of an earlier call that are not
   * among them may be removed from the disk.
   *
   * @throws IOException if the link fails for too long, or the thread is interrupted
   * @throws ConfigException if trying again cannot help
   */
  public StoredWeights weights(Layout tensors) throws IOException {
    Map<String, TensorList.Tensor> listed = listed(tensors);
    Map<String, List<ListedFile>> layers = new LinkedHashMap<>();
    listed.forEach((name, tensor) ->
        layers
            .computeIfAbsent("a stage's " + layerOf(name), _ -> new ArrayList<>())
            .add(tensor.file()));
    Map<String, Path> places = files.fetch(layers, "this stage's layers", this::awaitList);
    Map<String, StoredMatrix> matrices = new HashMap<>();
    for (TensorList.Tensor tensor : listed.values()) {
      TensorSpec spec = tensors.get(tensor.name());
      try (FileChannel in = FileChannel.open(Objects.requireNonNull(places.get(tensor.name())))) {
        matrices.put(
            spec.name(),
            new StoredMatrix(
                in.map(FileChannel.MapMode.READ_ONLY, 0, tensor.size(), Arena.ofAuto()),
                StoredMatrix.rowsOf(spec),
                StoredMatrix.columnsOf(spec),
                tensor.format()));
      }
    }
    return new StoredWeights(tensors, t -> Objects.requireNonNull(matrices.get(t.name())));
  }

  /** The coordinator's entries for these tensors, whose sizes must follow from their shapes. */
  private Map<String, TensorList.Tensor> listed(Layout tensors) throws IOException {
    Map<String, TensorList.Tensor> all = new HashMap<>();
    awaitList().tensors().forEach(tensor -> all.put(tensor.name(), tensor));
    Map<String, TensorList.Tensor> listed = new LinkedHashMap<>();
    for (TensorSpec spec : tensors.tensors()) {
      TensorList.Tensor tensor = all.get(spec.name());
      if (tensor == null
          || StoredMatrix.columnsOf(spec) % tensor.format().block() != 0
          || tensor.size() != tensor.format().bytes(spec.size())) {
        throw ExtraFiles.invalid(
            Texts.format("it has no %s of the shape %s", spec.name(), spec.shape()));
      }
      listed.put(spec.name(), tensor);
    }
    return listed;
  }

  private TensorList awaitList() throws IOException {
    try {
      return files.digests(ServedStages.TENSORS, TensorList.class, TensorList::unread);
    } catch (FileNotFoundException e) {
      throw new ConfigException(
          "cannot fetch the run's model: "
              + VisibleText.messageOf(e)
              + "; give a copy with --base");
    }
  }

  /** The tensors of a block share their name up to its number; any other tensor is on its own. */
  private static String layerOf(String tensor) {
    return tensor.replaceFirst("(\\.[0-9]+)\\..*", "$1");
  }

  /** Lets the cache remove the layers. */
  @Override
  public void close() {
    files.close();
  }
}
