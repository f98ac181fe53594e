package org.estafette.training.feature.paths;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.path.Router;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CompositeWriter;
import org.estafette.training.checkpoint.FolderWriter;
import org.estafette.training.checkpoint.StoredCheckpoint;

/**
 * The modules in a checkpoint of a model with paths. {@code paths.json} describes them, and each
 * vector of each module is a file, such as {@code module-1-0-parameters.safetensors}.
 */
public final class ModuleFiles {
  /** The file by which such a checkpoint is known. */
  public static final String INDEX = "paths.json";

  /** The files that describe the run, and not the model. */
  private static final List<String> OF_RUN =
      List.of(INDEX, "server.json", "run.json", "simulation.json", "scores.json");

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * @param versions of each module
   * @param adapters whether they adapt another model
   */
  private record Index(
      String modules, List<Long> versions, List<String> vectors, boolean adapters, String router) {}

  private final StoredCheckpoint checkpoint;
  private final Index index;
  private final PathShape shape;

  private ModuleFiles(StoredCheckpoint checkpoint, Index index) {
    this.checkpoint = checkpoint;
    this.index = index;
    this.shape = PathShape.parse(index.modules());
  }

  public static boolean areIn(StoredCheckpoint checkpoint) {
    return checkpoint.isComposite() && checkpoint.files().contains(INDEX);
  }

  public static ModuleFiles of(StoredCheckpoint checkpoint) throws IOException {
    return new ModuleFiles(checkpoint, JSON.readValue(checkpoint.file(INDEX), Index.class));
  }

  /** Writes one vector at a time, so that no more than that is in memory. */
  static void write(Modules modules, Router router, CompositeWriter.Output out) throws IOException {
    PathShape shape = modules.plan().shape();
    for (int module = 0; module < shape.modules(); module++) {
      Layout layout = modules.plan().module(module);
      try (Lease lease = modules.plan().lease(shape.level(module), Precision.FLOAT32)) {
        FlatVector values = lease.vector();
        for (String vector : modules.vectors()) {
          modules.read(module, vector, values);
          out.vector(fileName(shape, module, vector), layout, values);
        }
      }
    }
    out.json(
        INDEX,
        new Index(
            shape.toString(),
            IntStream.range(0, shape.modules()).mapToObj(modules::version).toList(),
            modules.vectors(),
            out.adapters(),
            router.encode()));
  }

  private static String fileName(PathShape shape, int module, String vector) {
    return "module-" + shape.name(module) + "-" + vector + ".safetensors";
  }

  public PathShape shape() {
    return shape;
  }

  /** The outer steps that a module has taken. */
  public long version(int module) {
    return index.versions().get(module);
  }

  public Router router() {
    return Router.decode(index.router());
  }

  /** Opens the file with one vector of a module; the caller closes it. */
  public SafetensorsFile open(int module, String vector) throws IOException {
    String name = fileName(shape, module, vector);
    if (!checkpoint.files().contains(name)) {
      throw new CheckpointException(checkpoint.folder() + ": no file " + name);
    }
    return SafetensorsFile.open(checkpoint.folder().resolve(name));
  }

  /**
   * The modules, which are read when they are asked for; that may throw {@link
   * UncheckedIOException}.
   *
   * @param names maps tensor names of the plan to those in the files
   * @throws CheckpointException if they are not those of the plan
   */
  public Modules modules(PathPlan plan, UnaryOperator<String> names) throws IOException {
    boolean same = plan.shape().equals(shape);
    for (int module = 0; same && module < shape.modules(); module++) {
      try (SafetensorsFile file = open(module, ModuleStore.PARAMETERS)) {
        same = file.tensors().size() == plan.module(module).tensors().size();
      }
    }
    if (!same) {
      throw new CheckpointException(
          checkpoint.folder()
              + " has other modules than this run (expected --paths "
              + shape
              + " with the model and the paths.layers that it was trained with)");
    }
    return new Modules() {
      @Override
      public PathPlan plan() {
        return plan;
      }

      @Override
      public long version(int module) {
        return ModuleFiles.this.version(module);
      }

      @Override
      public List<String> vectors() {
        return index.vectors();
      }

      @Override
      public void read(int module, String vector, FlatVector into) {
        try (SafetensorsFile file = open(module, vector)) {
          file.readInto(plan.module(module), into, names);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  /**
   * Fills an empty folder with a path, as the model or the adapter that an ordinary checkpoint
   * would hold. A model's weights are only linked, so the folder is of no use without the
   * checkpoint.
   */
  public void writePath(int path, Path folder) throws IOException {
    FolderWriter out = new FolderWriter(folder);
    // Adapters must be in one file, and are small.
    SafetensorsWriter adapters = new SafetensorsWriter().metadata("format", "pt");
    Map<String, String> linked = new LinkedHashMap<>();
    List<SafetensorsFile> files = new ArrayList<>();
    try {
      for (int level = 0; level < shape.levels(); level++) {
        String name = fileName(shape, shape.module(path, level), ModuleStore.PARAMETERS);
        files.add(open(shape.module(path, level), ModuleStore.PARAMETERS));
        for (StoredTensor tensor : files.getLast().tensors()) {
          adapters.copy(files.getLast(), tensor);
          linked.put(tensor.name(), name);
        }
        if (!index.adapters()) {
          Platform.current()
              .files()
              .link(folder.resolve(name), checkpoint.folder().resolve(name).toAbsolutePath());
        }
      }
      if (index.adapters()) {
        out.tensors(WeightFiles.ADAPTERS, adapters);
      } else {
        out.json(WeightFiles.INDEX, Map.of("weight_map", linked));
      }
    } finally {
      files.forEach(SafetensorsFile::close);
    }
    for (String name : checkpoint.files()) {
      if (!name.endsWith(".safetensors") && !OF_RUN.contains(name)) {
        out.files(Map.of(name, checkpoint.file(name)));
      }
    }
  }
}
