package org.estafette.format.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.device.Device;
import org.estafette.format.safetensors.Dtype;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A language model's architecture, as described by a {@code config.json}. If the built-in engine
 * {@linkplain #whyNotBuiltIn cannot compute it}, its stored tensors complete the description.
 */
public final class ModelArchitecture {
  /** The name of the output matrix, in layouts and in files. */
  static final String HEAD = "lm_head.weight";

  /**
   * Checkpoints are in float32; under this key they remember the type of the model they came from.
   */
  private static final String ORIGINAL_DTYPE = "original_dtype";

  /** Under this key, {@link #text} lists the tensors that config.json does not tell us. */
  private static final String TENSORS = "estafette_tensors";

  private static final String TEXT = "text_config";
  private static final String TIED = "tie_word_embeddings";
  private static final String FLOAT32 = "float32";

  private final ObjectNode json;

  /** Exactly one of these two is null. */
  private final @Nullable DecoderConfig config;

  private final @Nullable ListedModel listed;
  private final int positions;
  private final boolean nested;

  private ModelArchitecture(ObjectNode json, DecoderConfig config, int positions, boolean nested) {
    this.nested = nested;
    this.json = json;
    this.config = config;
    this.listed = null;
    this.positions = positions;
  }

  private ModelArchitecture(
      ObjectNode json, String reason, SortedMap<String, List<Integer>> shapes) {
    this.nested = false;
    this.json = json;
    this.config = null;
    this.listed = new ListedModel(reason, new ConfigJson(json), shapes);
    this.positions = listed.positions();
  }

  /**
   * Reads what {@link #text} wrote, or the {@code config.json} of a built-in family.
   *
   * @throws IllegalArgumentException if the model is not supported; the message says why
   */
  public static ModelArchitecture parse(String text) {
    ObjectNode json = ConfigJson.parse(text);
    JsonNode tensors = json.remove(TENSORS);
    if (tensors != null) {
      // Even a release that has learned the family must keep the tensors that the run began with.
      String reason = whyNotBuiltIn(json).orElse("the run began without the built-in engine");
      return new ModelArchitecture(json, reason, TensorRanges.read(tensors));
    }
    try {
      return builtIn(json);
    } catch (UnsupportedValueException e) {
      throw new IllegalArgumentException(
          e.getMessage() + ", and its tensors are not listed (expected --model DIR)", e);
    }
  }

  /**
   * Checks a {@code config.json} before there are any weights.
   *
   * @return why the built-in engine cannot compute the model; empty if it can
   * @throws IllegalArgumentException if no engine can
   */
  static Optional<String> whyNotBuiltIn(ObjectNode json) {
    try {
      builtIn(json);
      return Optional.empty();
    } catch (UnsupportedValueException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * The model that is stored with this {@code config.json}.
   *
   * @param reason from {@link #whyNotBuiltIn(ObjectNode)}
   */
  static ModelArchitecture listed(ObjectNode json, String reason, WeightFiles weights)
      throws IOException {
    ModelArchitecture form = new ModelArchitecture(json, reason, ListedModel.shapesIn(weights));
    ListedModel model = Objects.requireNonNull(form.listed);
    String head = model.head().orElse(null);
    if (head == null || !model.isSaidToBeTied()) {
      return form;
    }
    // transformers does not tie an output matrix that has values of its own.
    if (!weights.hasSameValues(head, weights, model.table())) {
      return form.of(form.saidToBeUntied());
    }
    // A second copy would go stale as the table is trained.
    SortedMap<String, List<Integer>> shapes = new TreeMap<>(model.shapes());
    shapes.remove(head);
    return new ModelArchitecture(json, reason, shapes);
  }

  /** An architecture that is described by the tensors that transformers would save. */
  static ModelArchitecture listed(
      ObjectNode json, String reason, Map<String, List<Integer>> tensors) {
    SortedMap<String, List<Integer>> shapes = new TreeMap<>(TensorRanges.ORDER);
    shapes.putAll(tensors);
    return new ModelArchitecture(json, reason, shapes);
  }

  private static ModelArchitecture builtIn(ObjectNode json) {
    ObjectNode inner = TextModel.config(json);
    ConfigJson values = new ConfigJson(inner == null ? json : inner);
    String type = values.string("model_type", "");
    boolean known = type.equals("gpt2") || LlamaReader.knows(type);
    try {
      Trainability.check(values, known);
    } catch (UnsupportedValueException e) {
      throw new IllegalArgumentException(e.getMessage(), e); // No other engine would do.
    }
    if (!known) {
      throw new UnsupportedValueException("the built-in engine lacks the family " + type);
    }
    try {
      return inner == null ? of(json, false) : of(inner, true);
    } catch (UnsupportedValueException e) {
      throw new UnsupportedValueException(
          "the built-in engine lacks " + type + " where " + e.getMessage());
    }
  }

  private ModelArchitecture of(ObjectNode changed) {
    return listed == null
        ? of(changed, nested)
        : new ModelArchitecture(changed, listed.reason(), listed.shapes());
  }

  private static ModelArchitecture of(ObjectNode json, boolean nested) {
    ConfigJson config = new ConfigJson(json);
    if (config.isSet("per_layer_config")) {
      throw config.unsupported("per_layer_config", "the same settings for all layers");
    }
    if (config.string("model_type", "").equals("gpt2")) {
      GptConfig gpt = GptReader.read(config);
      return new ModelArchitecture(json, gpt, gpt.context(), nested);
    }
    LlamaReader reader = LlamaReader.of(config);
    return new ModelArchitecture(json, reader.read(), reader.positions(), nested);
  }

  /** Why the built-in engine cannot compute it; empty if it can. */
  public Optional<String> whyNotBuiltIn() {
    return Optional.ofNullable(listed).map(ListedModel::reason);
  }

  /**
   * The tensors. Unless the model is built in, these are all stored ones under their stored names,
   * also those of other modalities. The hidden ones are those that can get adapters.
   */
  public Layout layout() {
    return listed == null ? config().layout() : listed.layout();
  }

  /**
   * The sizes and the structure.
   *
   * @throws IllegalArgumentException unless the model is built in
   */
  public DecoderConfig config() {
    if (config == null) {
      throw new IllegalArgumentException(whyNotBuiltIn().orElseThrow());
    }
    return config;
  }

  /**
   * How llama.cpp computes a model like Llama.
   *
   * @throws IllegalArgumentException if it is another kind of model, or llama.cpp lacks its family
   */
  public GgufArchitecture gguf() {
    if (listed != null) {
      throw new IllegalArgumentException(listed.reason());
    }
    LlamaReader reader = LlamaReader.of(new ConfigJson(json));
    return reader.family().gguf(reader.read());
  }

  /** Its {@code model_type}. */
  public String type() {
    return json.path("model_type").asText();
  }

  public int vocabulary() {
    return listed == null ? config().vocabulary() : listed.vocabulary();
  }

  public int layers() {
    return listed == null ? config().layers() : listed.blocks().count();
  }

  /** Whether its matrices are stored inputs × outputs. */
  public boolean isTransposed() {
    return listed == null ? config instanceof GptConfig : listed.isTransposed();
  }

  public String table() {
    return listed == null ? table(isTransposed()) : listed.table();
  }

  /** The name of the token table in a built-in family. */
  static String table(boolean gpt2) {
    return gpt2 ? "wte.weight" : "model.embed_tokens.weight";
  }

  /** The name of the output matrix in the layout, or in that of the {@link #untied} model. */
  public String head() {
    return listed == null ? HEAD : listed.head().orElse(HEAD);
  }

  /**
   * Which of the {@link #table} and the {@link #head} some targets of adapters mean: by the last
   * part of their modules' names, or by those that they have in Llama.
   */
  public List<String> endsNamed(List<String> targets) {
    List<String> named = new ArrayList<>();
    if (targets.contains("embed_tokens")
        || ModuleNames.endsWithAny(ModuleNames.of(table()), targets)) {
      named.add(table());
    }
    if (targets.contains("lm_head") || ModuleNames.endsWithAny(ModuleNames.of(head()), targets)) {
      named.add(head());
    }
    return named;
  }

  /** Whether a matrix outside the blocks is a table to look things up in. */
  boolean isTable(String tensor) {
    return listed == null
        ? !tensor.equals(HEAD)
        : tensor.equals(table()) || tensor.matches("(.*\\.)?(embed_tokens\\w*|wpe)\\.weight");
  }

  /** Whether a tensor belongs to an expert, a router or another such part of a text block. */
  boolean isUnadaptable(String tensor) {
    return listed != null
        && listed.blocks().contains(tensor)
        && !listed.blocks().isAdaptable(tensor, layout().get(tensor).shape());
  }

  /** What a base in another format does with the tensors of its layout, or of a variant. */
  Function<TensorSpec, Rounding> rounding(Layout layout) {
    return listed == null ? Rounding.of(layout) : listed::rounding;
  }

  boolean isTied() {
    if (listed != null) {
      return listed.head().isEmpty();
    }
    return config instanceof LlamaConfig llama
        ? llama.tied()
        : new ConfigJson(json).flag(TIED, true);
  }

  /** This architecture with an output matrix of its own. */
  public ModelArchitecture untied() {
    if (!isTied()) {
      return this;
    }
    if (listed == null) {
      return of(json.deepCopy().put(TIED, false));
    }
    SortedMap<String, List<Integer>> shapes = new TreeMap<>(listed.shapes());
    shapes.put(HEAD, layout().get(table()).shape());
    return new ModelArchitecture(saidToBeUntied(), listed.reason(), shapes);
  }

  private ObjectNode saidToBeUntied() {
    ObjectNode changed = json.deepCopy().put(TIED, false);
    if (changed.get(TEXT) instanceof ObjectNode text) {
      text.put(TIED, false);
    }
    return changed;
  }

  /** The built-in architecture whose {@code config.json} differs from this one's by that edit. */
  public ModelArchitecture edited(Consumer<ObjectNode> edit) {
    ObjectNode changed = json.deepCopy();
    edit.accept(changed);
    return of(changed, false);
  }

  ModelArchitecture withVocabulary(int tokens) {
    if (listed == null) {
      return tokens == vocabulary() ? this : of(json.deepCopy().put("vocab_size", tokens));
    }
    int rows = layout().get(table()).shape().getFirst();
    Require.argument(
        tokens == rows,
        "the adapter's embedding matrix has %s rows (expected %s, since %s)%s",
        tokens,
        rows,
        listed.reason(),
        AdapterConfig.MERGE);
    return this;
  }

  /** This architecture with the type of its stored weights, unless config.json names a type. */
  ModelArchitecture storedAs(Dtype stored) {
    ConfigJson values = new ConfigJson(json);
    if (values.has("dtype") || values.has("torch_dtype") || stored.bytes() != 2) {
      return this;
    }
    return of(json.deepCopy().put("torch_dtype", stored == Dtype.BF16 ? "bfloat16" : "float16"));
  }

  /**
   * Draws the weights of a built-in family as transformers does.
   *
   * @throws IllegalArgumentException unless the model is built in
   */
  public Float32Vector randomWeights(long seed) {
    return RandomWeights.draw(config(), new ConfigJson(json), table(), seed);
  }

  /** The hidden size. */
  public int width() {
    return listed == null ? config().width() : listed.width();
  }

  /** The maximum context length, in tokens. */
  public int positions() {
    return positions;
  }

  /**
   * Creates a model with this architecture.
   *
   * @throws IllegalArgumentException unless the model is built in
   */
  public LanguageModel create(Device device, TextLimits limits) {
    if (listed != null) {
      throw new IllegalArgumentException(listed.reason() + "; it needs --engine torch");
    }
    return config().create(device, limits);
  }

  /**
   * Maps the names of the layout's tensors to those in given files. The files use the names of
   * {@link Transformers#names}, with or without the leading prefix. A tied model may have its token
   * table under either name.
   *
   * @param stored names in the files
   */
  UnaryOperator<String> names(Set<String> stored) {
    if (listed != null) {
      return name -> name.equals(HEAD) && isTied() ? table() : name;
    }
    String prefix = isTransposed() ? "transformer." : "model.";
    boolean bare = stored.stream().noneMatch(name -> name.startsWith(prefix));
    UnaryOperator<String> names =
        name -> {
          String saved = Transformers.names().apply(name);
          if (nested) {
            return TextModel.storedName(saved, stored);
          }
          return bare && saved.startsWith(prefix) ? saved.substring(prefix.length()) : saved;
        };
    if (!isTied()) {
      return names;
    }
    String table = names.apply(table());
    String head = names.apply(HEAD);
    String shared = !stored.contains(table) && stored.contains(head) ? head : table;
    return name -> name.equals(HEAD) || name.equals(table()) ? shared : names.apply(name);
  }

  /** Whether it is the text model inside a multimodal one, whose other parts are left out. */
  public boolean isNested() {
    return nested;
  }

  /** Whether its layout has parts for images or sound too. */
  public boolean isMultimodal() {
    return listed != null && isMultimodal(json);
  }

  static boolean isMultimodal(ObjectNode config) {
    return config.hasNonNull("vision_config") || config.hasNonNull("audio_config");
  }

  /** Maps the names of the layout's tensors to those in a checkpoint or an export. */
  public UnaryOperator<String> savedNames() {
    return listed == null ? Transformers.names() : UnaryOperator.identity();
  }

  /** Maps the names of the layout's tensors to those by which adapters know them. */
  public UnaryOperator<String> moduleNames() {
    if (listed != null) {
      return listed.blocks()::moduleName;
    }
    return nested ? TextModel::moduleName : Transformers.names();
  }

  /** The dtype of the weights before any training here; float32 by default. */
  public String dtype() {
    ConfigJson values = new ConfigJson(json);
    return values.string(
        ORIGINAL_DTYPE, values.string("dtype", values.string("torch_dtype", FLOAT32)));
  }

  /** The content of config.json for a checkpoint, whose weights are in float32. */
  public Map<String, Object> content() {
    Map<String, Object> content = content(FLOAT32);
    if (!dtype().equals(FLOAT32)) {
      content.put(ORIGINAL_DTYPE, dtype());
    }
    return content;
  }

  /** The content of config.json for weights of that type. */
  public Map<String, Object> content(String dtype) {
    ObjectNode written = json.deepCopy();
    written.remove(ORIGINAL_DTYPE);
    if (written.has("dtype")) {
      written.put("dtype", dtype);
    }
    if (written.has("torch_dtype") || !written.has("dtype")) {
      written.put("torch_dtype", dtype);
    }
    if (listed != null) {
      // The parts of a multimodal model repeat it.
      for (JsonNode section : written) {
        for (String key : List.of("dtype", "torch_dtype")) {
          if (section instanceof ObjectNode part && part.has(key)) {
            part.put(key, dtype);
          }
        }
      }
    }
    return TransformersFiles.asMap(written);
  }

  /** The text of the config.json that was read, on one line, with all that {@link #parse} needs. */
  public String text() {
    return listed == null
        ? json.toString()
        : json.deepCopy().set(TENSORS, TensorRanges.write(listed.shapes())).toString();
  }
}
