package org.estafette.format.safetensors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.estafette.format.GitLfs;
import org.estafette.format.ModelFileException;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.topology.NameSuggestion;

/**
 * The tensors of a Hugging Face model folder: {@code model.safetensors}, or several files and
 * {@code model.safetensors.index.json}, which says where each tensor is. A folder with adapters
 * only has them in {@code adapter_model.safetensors}.
 */
public final class WeightFiles implements AutoCloseable {
  public static final String MODEL = "model.safetensors";

  public static final String ADAPTERS = "adapter_model.safetensors";

  private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

  public static final String INDEX = "model.safetensors.index.json";

  private final Path folder;
  private final List<SafetensorsFile> files = new ArrayList<>();
  private final List<String> fileNames = new ArrayList<>();
  private final Map<String, SafetensorsFile> byTensor = new TreeMap<>();

  private WeightFiles(Path folder) {
    this.folder = folder;
  }

  /**
   * Opens all files.
   *
   * @throws ModelFileException if there are no readable weights, or a file lacks a tensor that the
   *     index lists
   */
  public static WeightFiles open(Path folder) throws IOException {
    WeightFiles all = new WeightFiles(folder);
    try {
      if (Files.exists(folder.resolve(MODEL))) {
        all.addSingleFile(MODEL);
      } else if (Files.exists(folder.resolve(INDEX))) {
        all.addIndexed();
      } else if (Files.exists(folder.resolve(ADAPTERS))) {
        all.addSingleFile(ADAPTERS);
      } else {
        throw all.withoutWeights();
      }
      return all;
    } catch (IOException | RuntimeException e) {
      all.close();
      throw e;
    }
  }

  public static boolean hasFullModel(Path folder) {
    return Files.exists(folder.resolve(MODEL)) || Files.exists(folder.resolve(INDEX));
  }

  private SafetensorsFile add(String name) throws IOException {
    SafetensorsFile file = SafetensorsFile.open(folder.resolve(name));
    files.add(file);
    fileNames.add(name);
    return file;
  }

  private void addSingleFile(String name) throws IOException {
    SafetensorsFile file = add(name);
    file.tensors().forEach(t -> byTensor.put(t.name(), file));
  }

  private void addIndexed() throws IOException {
    Path index = folder.resolve(INDEX);
    GitLfs.refusePointer(index);
    fileNames.add(INDEX);
    Map<String, SafetensorsFile> opened = new TreeMap<>();
    for (Map.Entry<String, JsonNode> entry :
        new ObjectMapper().readTree(index.toFile()).path("weight_map").properties()) {
      String name = entry.getValue().asText();
      if (!isFileName(name)) {
        throw ModelFileException.formatted(
            "%s: tensor %s is in %s (expected a file in the same folder)",
            index, entry.getKey(), name);
      }
      SafetensorsFile file = opened.get(name);
      if (file == null) {
        file = add(name);
        opened.put(name, file);
      }
      file.get(entry.getKey());
      byTensor.put(entry.getKey(), file);
    }
    if (byTensor.isEmpty()) {
      throw new ModelFileException(index + ": no weight_map (expected a file for each tensor)");
    }
  }

  private ModelFileException withoutWeights() throws IOException {
    List<String> pickles = new ArrayList<>();
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(folder, "*.{bin,pt,pth,ckpt,pkl}")) {
      found.forEach(file -> pickles.add(file.getFileName().toString()));
    }
    // Trainer saves its arguments as a pickle too.
    pickles.remove("training_args.bin");
    if (Files.exists(folder.resolve("adapter_config.json"))) {
      String advice =
          "; a pickle can execute arbitrary code when loaded, so save the adapter again with a"
              + " recent peft";
      return ModelFileException.formatted(
          "%s has no %s (expected it beside adapter_config.json)%s",
          folder, ADAPTERS, pickles.isEmpty() ? "" : advice);
    }
    if (pickles.isEmpty()) {
      return new ModelFileException(
          folder + " has no weights (expected " + MODEL + " or " + INDEX + ")");
    }

    return ModelFileException.formatted(
        "%s has its weights in %s: a pickle, which can execute arbitrary code when loaded"
            + " (expected %s). If you trust it, convert it with Python's transformers:\n"
            + "  python3 -c 'import sys, transformers as t; d = sys.argv[1];"
            + " t.AutoModelForCausalLM.from_pretrained(d, torch_dtype=\"auto\")"
            + ".save_pretrained(d)' '%s'",
        folder, Collections.min(pickles), MODEL, folder.toString().replace("'", "'\\''"));
  }

  public Set<String> names() {
    return byTensor.keySet();
  }

  /** The files, in the order of the index. */
  public List<SafetensorsFile> files() {
    return List.copyOf(files);
  }

  /** The names of all files that are read, with the index if there is one. */
  public List<String> fileNames() {
    return List.copyOf(fileNames);
  }

  /**
   * The tensor with that name.
   *
   * @throws ModelFileException if there is none
   */
  public StoredTensor get(String name) throws ModelFileException {
    return file(name).get(name);
  }

  /** Whether a tensor has the shape and values of one in other files, or in these. */
  public boolean hasSameValues(String name, WeightFiles others, String other)
      throws ModelFileException {
    return file(name).hasSameValues(get(name), others.file(other), others.get(other));
  }

  /**
   * Fills a vector with the tensors of its layout, converted to its precision. All are checked
   * before the first one is read.
   *
   * @param names maps tensor names of the layout to those in the files
   * @throws ModelFileException if a tensor is missing, or is not a float tensor of the expected
   *     shape
   */
  public void readInto(Layout layout, FlatVector vector, UnaryOperator<String> names)
      throws ModelFileException {
    SafetensorsFile.checkLength(layout, vector);
    check(layout, names);
    for (TensorSpec spec : layout.tensors()) {
      read(names.apply(spec.name()), spec, vector);
    }
  }

  public void check(Layout layout, UnaryOperator<String> names) throws ModelFileException {
    for (TensorSpec spec : layout.tensors()) {
      String name = names.apply(spec.name());
      file(name).check(get(name), spec);
    }
  }

  public void read(String name, TensorSpec spec, FlatVector vector) throws ModelFileException {
    file(name).check(get(name), spec);
    file(name).read(get(name), spec, vector);
  }

  /**
   * The file that holds a tensor.
   *
   * @throws ModelFileException if there is none
   */
  public SafetensorsFile file(String tensor) throws ModelFileException {
    SafetensorsFile file = byTensor.get(tensor);
    if (file == null) {
      String nearest = NameSuggestion.nearest(tensor, List.copyOf(names()));
      throw ModelFileException.formatted(
          "%s: no tensor %s (expected it among its %d tensors, such as %s)",
          folder, tensor, byTensor.size(), nearest);
    }
    return file;
  }

  /** Unmaps the files. */
  @Override
  public void close() {
    files.forEach(SafetensorsFile::close);
  }

  /** Whether a name is that of a file within a folder, and leads nowhere else. */
  public static boolean isFileName(String name) {
    return FILE_NAME.matcher(name).matches();
  }
}
