package org.estafette.format.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.cache.UserCache;
import org.estafette.format.GitLfs;
import org.estafette.format.ModelFileException;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * A Hugging Face model folder: {@code config.json}, weights in safetensors and the files of a
 * tokenizer. Instead of configuration and weights it may hold adapters for a model in another
 * folder.
 *
 * @param path the folder
 * @param form the architecture, from config.json and the tensors that are there
 * @param adapters null if the folder has a full model
 * @param name the name and commit by which it was fetched; null if it was given as a folder
 */
public record ModelFolder(
    Path path, ModelArchitecture form, @Nullable StoredAdapter adapters, @Nullable HubName name) {
  static final String CONFIG = "config.json";

  static final String INSTEAD_OF_GGUF =
      " (expected a model in the format of transformers); take the model that was converted to"
          + " GGUF, and let --base-format q8_0 or q4_0 make that smaller";

  /** A tokenizer has one of these, and the first one that is there is read. */
  private static final List<String> VOCABULARIES =
      List.of("tokenizer.json", "vocab.json", "tokenizer.model");

  public ModelFolder(Path path, ModelArchitecture form, @Nullable StoredAdapter adapters) {
    this(path, form, adapters, null);
  }

  public static boolean is(Path path) {
    return Files.isRegularFile(path.resolve(CONFIG)) || hasAdapters(path);
  }

  /** Refuses a file of llama.cpp, which users may take for a model that can be trained. */
  public static void refuseGguf(Path path) throws ModelFileException {
    if (path.toString().endsWith(".gguf") && Files.isRegularFile(path)) {
      throw new ModelFileException(path + " is a GGUF file" + INSTEAD_OF_GGUF);
    }
  }

  public static boolean hasAdapters(Path path) {
    return Files.isRegularFile(path.resolve(AdapterConfig.NAME));
  }

  /** The names of the files that are read of a model or an adapter, apart from its tokenizer. */
  public static List<String> files(Path path) throws IOException {
    List<String> names = new ArrayList<>(List.of(hasAdapters(path) ? AdapterConfig.NAME : CONFIG));
    if (hasAdapters(path) && Files.exists(path.resolve(FileDigests.NAME))) {
      names.add(FileDigests.NAME);
    }
    try (WeightFiles weights = WeightFiles.open(path)) {
      names.addAll(weights.fileNames());
    }
    return names;
  }

  /** Opens a model, or an adapter whose base model is where it says. */
  public static ModelFolder open(Path path) throws IOException {
    return open(path, null);
  }

  /**
   * Reads a folder's architecture and the names of its tensors. Either path may spell a name on the
   * Hub instead, whose files are then fetched.
   *
   * @param base where an adapter's base model is now; null if it has not moved
   * @throws ModelFileException if it has no model, or an unsupported one, or if the base model is
   *     not the one that was adapted; the message names the key, tensor or file
   */
  public static ModelFolder open(Path path, @Nullable Path base) throws IOException {
    HubName name = HubName.of(path);
    if (name != null) {
      return open(HubModel.fetch(name), base);
    }
    refuseGguf(path);
    if (!is(path)) {
      throw ModelFileException.formatted(
          "%s is not a model folder (expected %s, model.safetensors and a tokenizer's files, in"
              + " Hugging Face format)",
          path, CONFIG);
    }
    Path config = path.resolve(hasAdapters(path) ? AdapterConfig.NAME : CONFIG);
    GitLfs.refusePointer(config);
    try {
      String text = Files.readString(config);
      return hasAdapters(path)
          ? openAdapter(path, AdapterConfig.parse(text), base)
          : openModel(path, text);
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(config + ": " + e.getMessage(), e);
    }
  }

  private static ModelFolder open(Snapshot snapshot, @Nullable Path base) throws IOException {
    ModelFolder folder = open(snapshot.folder(), base);
    return new ModelFolder(folder.path, folder.form, folder.adapters, snapshot.name());
  }

  private static ModelFolder openModel(Path path, String config) throws IOException {
    ObjectNode json = ConfigJson.parse(config);
    String reason = ModelArchitecture.whyNotBuiltIn(json).orElse(null);
    try (WeightFiles weights = WeightFiles.open(path)) {
      if (reason != null) {
        ModelArchitecture form = ModelArchitecture.listed(json, reason, weights);
        return new ModelFolder(path, form.storedAs(weights.get(form.table()).dtype()), null);
      }
      ModelArchitecture declared = ModelArchitecture.parse(config);
      String table = declared.names(weights.names()).apply(declared.table());
      String head = declared.untied().names(weights.names()).apply(ModelArchitecture.HEAD);
      // transformers does not tie an output matrix that has values of its own.
      boolean ownHead =
          declared.isTied()
              && weights.names().contains(head)
              && !weights.hasSameValues(head, weights, table);
      ModelArchitecture form = ownHead ? declared.untied() : declared;
      return new ModelFolder(path, form.storedAs(weights.get(table).dtype()), null);
    }
  }

  private static ModelFolder openAdapter(Path path, AdapterConfig config, @Nullable Path moved)
      throws IOException {
    if (WeightFiles.hasFullModel(path)) {
      throw ModelFileException.formatted(
          "%s has both a model's weights and %s (expected one of them); move the adapter to a"
              + " folder of its own",
          path, AdapterConfig.NAME);
    }
    // A coordinator must not choose what is opened on a node, or downloaded with the node's token.
    boolean fetched = path.toAbsolutePath().startsWith(UserCache.fetched());
    Path named = fetched ? null : namedBase(path, config);
    // An adapter may name another as its base; then it is the model below both that has moved.
    boolean stacked = named != null && hasAdapters(named) && moved != null && !hasAdapters(moved);
    Path folder = moved == null || stacked ? named : moved;
    HubName onHub = folder != null ? HubName.of(folder) : fetched ? null : config.baseOnHub();
    if (onHub != null) {
      return adapt(path, config, openBase(path, onHub));
    }
    if (folder == null || (Files.exists(folder) && Files.isSameFile(folder, path))) {
      String expected = "the folder of the model that was adapted; say where it is with --base DIR";
      throw config.values().unsupported(AdapterConfig.BASE, expected);
    }
    return adapt(path, config, open(folder, stacked ? moved : null));
  }

  private static ModelFolder openBase(Path adapter, HubName name) throws IOException {
    String remedy = "name the base model of " + adapter + " with --base DIR";
    Snapshot snapshot;
    try {
      snapshot = HubModel.fetch(name);
    } catch (ModelFileException e) {
      throw new ModelFileException(e.getMessage() + "; or " + remedy, e);
    }
    // Some published adapters name themselves.
    if (hasAdapters(snapshot.folder())) {
      throw new ModelFileException(name + " is an adapter (expected a whole model); " + remedy);
    }
    return open(snapshot, null);
  }

  private static ModelFolder adapt(Path path, AdapterConfig config, ModelFolder base)
      throws IOException {
    Path digests = path.resolve(FileDigests.NAME);
    if (Files.exists(digests)) {
      FileDigests.parse(Files.readString(digests)).checkModel(base.path);
    }
    StoredAdapter adapter = new StoredAdapter(path, config, base);
    return new ModelFolder(path, adapter.form(), adapter);
  }

  /** A relative path starts at the adapter or, as in peft, at the working directory. */
  private static @Nullable Path namedBase(Path path, AdapterConfig config) {
    String name = config.values().string(AdapterConfig.BASE, "");
    return Stream.of(path.toAbsolutePath().resolve(name), Path.of(name).toAbsolutePath())
        .map(Path::normalize)
        .filter(folder -> !name.isEmpty() && is(folder))
        .findFirst()
        .orElse(null);
  }

  /** How a run records it: by name and commit if it came from the Hub, else by absolute path. */
  public String location() {
    return name == null ? path.toAbsolutePath().normalize().toString() : name.toString();
  }

  public String tokenizerLocation() {
    return adapters == null || tokenizerFolder().equals(path)
        ? location()
        : adapters.base().tokenizerLocation();
  }

  /** The architecture according to config.json alone, which may wrongly say that it is tied. */
  public ModelArchitecture declaredForm() throws IOException {
    if (form.whyNotBuiltIn().isPresent()) {
      return form;
    }
    if (adapters == null) {
      return ModelArchitecture.parse(Files.readString(path.resolve(CONFIG)));
    }
    ModelFolder base = adapters.base();
    return form.layout().equals(base.form.layout()) ? base.declaredForm() : form;
  }

  /** A sentence on tensors that the model has no use for; transformers skips them too. */
  public @Nullable String unusedTensors() throws IOException {
    if (adapters != null) {
      return adapters.base().unusedTensors();
    }
    if (form.whyNotBuiltIn().isPresent()) {
      return null; // Only its engine knows.
    }
    try (WeightFiles weights = WeightFiles.open(path)) {
      Set<String> unused = new TreeSet<>(weights.names());
      UnaryOperator<String> names = form.names(weights.names());
      form.layout().tensors().forEach(t -> unused.remove(names.apply(t.name())));
      unused.remove(ModelArchitecture.HEAD);
      for (String name : List.copyOf(unused)) {
        if (ListedModel.isConstant(name, weights.get(name))) {
          unused.remove(name);
        }
      }
      return unused.isEmpty()
          ? null
          : path.resolve(CONFIG) + " has no use for " + some(new ArrayList<>(unused));
    }
  }

  static String some(List<String> tensors) {
    int shown = Math.min(3, tensors.size());
    return String.join(", ", tensors.subList(0, shown))
        + (tensors.size() > shown ? " and " + (tensors.size() - shown) + " more" : "");
  }

  /**
   * Reads the weights, which may be in float32, float16 or bfloat16. Adapters are merged into them.
   *
   * @throws ModelFileException if a tensor is missing or has another shape
   */
  public Float32Vector parameters() throws IOException {
    Float32Vector parameters = Float32Vector.allocate(form.layout().length());
    readInto(form.layout(), parameters, Set.of());
    return parameters;
  }

  /**
   * As {@link #parameters}, into a given vector.
   *
   * @param layout the model's, or that of the model with an adapter, which may be untied
   * @param replaced tensors that this adapter replaces; they need not be read
   */
  public void readInto(Layout layout, Float32Vector parameters, Set<String> replaced)
      throws IOException {
    if (adapters != null) {
      checkAdapts(layout);
      adapters.readMerged(layout, parameters);
      return;
    }
    try (WeightFiles weights = WeightFiles.open(path)) {
      UnaryOperator<String> names = form.names(weights.names());
      for (TensorSpec tensor : layout.tensors()) {
        if (!replaced.contains(tensor.name())) {
          weights.read(names.apply(tensor.name()), tensor, parameters);
        }
      }
    }
  }

  /** Refuses a layout to which the folder's adapter does not apply. */
  void checkAdapts(Layout layout) throws ModelFileException {
    if (adapters != null && !adapters.fits(layout)) {
      throw new ModelFileException(
          path + " adapts a model with " + form.layout() + " (expected " + layout + ")");
    }
  }

  /**
   * Reads one tensor with its adapter merged, for models that need not be in memory as a whole.
   *
   * @param tensor of the architecture's layout
   * @param values receives it from index 0 on
   */
  public void readTensor(TensorSpec tensor, Float32Vector values) throws IOException {
    int[] shape = tensor.shape().stream().mapToInt(Integer::intValue).toArray();
    Layout alone = Layout.builder().add(tensor.name(), shape).build();
    if (adapters == null) {
      readInto(alone, values, Set.of());
    } else {
      adapters.readMergedTensor(alone, values);
    }
  }

  /** Where the tokenizer is, if there is one: an adapter without its own uses that of its base. */
  public Path tokenizerFolder() {
    return adapters == null || vocabularyFile(path) != null
        ? path
        : adapters.base().tokenizerFolder();
  }

  /** Its generation_config.json or, if an adapter has none, that of its base; null without any. */
  public byte @Nullable [] generationConfig() throws IOException {
    byte[] own = generationConfigIn(path);
    return own != null || adapters == null ? own : adapters.base().generationConfig();
  }

  /** The generation_config.json in a folder; null if there is none. */
  public static byte @Nullable [] generationConfigIn(Path folder) throws IOException {
    Path file = folder.resolve(TokenizerFolder.GENERATION);
    if (!Files.isRegularFile(file)) {
      return null;
    }
    GitLfs.refusePointer(file);
    return Files.readAllBytes(file);
  }

  /**
   * The model that training has computed with. If that was an adapter on a base in another format,
   * {@link #readTensor} rounds the base to that format before it merges the adapter.
   */
  public ModelFolder asTrained() throws IOException {
    Optional<WeightFormat> format = BaseFormat.of(this);
    return adapters == null || format.isEmpty()
        ? this
        : new ModelFolder(
            path, form, adapters.onBaseIn(BaseWeights.unmerged(this).rounded(format.get())), name);
  }

  private static @Nullable Path vocabularyFile(Path folder) {
    return VOCABULARIES.stream()
        .map(folder::resolve)
        .filter(Files::exists)
        .findFirst()
        .orElse(null);
  }

  /** Whether there is a tokenizer, or the model reads bytes and needs none. */
  public boolean hasTokenizer() {
    return vocabularyFile(tokenizerFolder()) != null || form.vocabulary() == GptConfig.BYTES;
  }

  /**
   * Refuses the model if its tokenizer is missing from that folder or was not downloaded.
   *
   * @throws ModelFileException with the reason
   */
  public void checkTokenizer(Path folder) throws IOException {
    if (vocabularyFile(folder) == null && form.vocabulary() != GptConfig.BYTES) {
      throw ModelFileException.formatted(
          "%s has no tokenizer (expected tokenizer.json, since the model has %,d tokens); save"
              + " the model's tokenizer into that folder",
          folder, form.vocabulary());
    }
    Path vocabulary = vocabularyFile(folder);
    if (vocabulary != null) {
      GitLfs.refusePointer(vocabulary);
    }
    for (String name :
        List.of(
            "tokenizer_config.json",
            "special_tokens_map.json",
            "chat_template.jinja",
            "generation_config.json")) {
      GitLfs.refusePointer(folder.resolve(name));
    }
  }

  /**
   * The folder's tokenizer, or that of the adapted model.
   *
   * @throws ModelFileException as {@link #checkTokenizer}
   */
  public Tokenizer tokenizer() throws IOException {
    checkTokenizer(tokenizerFolder());
    try {
      boolean ofRun = Files.exists(tokenizerFolder().resolve("manifest.json"));
      return TokenizerFolder.ofModel(tokenizerFolder(), generationConfig(), ofRun);
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(String.valueOf(e.getMessage()), e);
    }
  }
}
