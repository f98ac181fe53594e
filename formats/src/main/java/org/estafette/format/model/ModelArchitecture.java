package org.estafette.format.model;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.model.CoreSize;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.device.Device;
import org.estafette.format.safetensors.Dtype;
import org.estafette.memory.Layout;

/** A language model's architecture, as described by a {@code config.json}. */
public final class ModelArchitecture {
  /** The name of the output matrix, in layouts and in files. */
  static final String HEAD = "lm_head.weight";

  /**
   * Checkpoints are in float32; under this key they remember the type of the model they came from.
   */
  private static final String ORIGINAL_DTYPE = "original_dtype";

  private static final String FLOAT32 = "float32";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode json;
  private final DecoderConfig config;
  private final int positions;

  private final boolean nested;

  private ModelArchitecture(ObjectNode json, DecoderConfig config, int positions, boolean nested) {
    this.nested = nested;
    this.json = json;
    this.config = config;
    this.positions = positions;
  }

  /**
   * Reads the text of a {@code config.json}.
   *
   * @throws IllegalArgumentException if the model is not supported; the message says why
   */
  public static ModelArchitecture parse(String text) {
    ObjectNode json = ConfigJson.parse(text);
    ObjectNode inner = TextModel.config(json);
    return inner == null ? of(json, false) : of(inner, true);
  }

  private ModelArchitecture of(ObjectNode changed) {
    return of(changed, nested);
  }

  private static ModelArchitecture of(ObjectNode json, boolean nested) {
    ConfigJson config = new ConfigJson(json);
    config.expectAbsent("quantization_config", "weights in float32, float16 or bfloat16");
    config.expectAbsent("transformers_weights", "weights in model.safetensors, or its shards");
    config.expect("is_causal", true);
    if (config.isSet("per_layer_config")) {
      throw config.unsupported("per_layer_config", "the same settings for all layers");
    }
    for (String architecture : config.strings("architectures")) {
      if (!architecture.endsWith("ForCausalLM")
          && !architecture.endsWith("LMHeadModel")
          && !architecture.endsWith("Model")) {
        throw config.unsupported(
            "architectures", "a causal language model, such as LlamaForCausalLM");
      }
    }
    if (config.string("model_type", "").equals("gpt2")) {
      GptConfig gpt = GptReader.read(config);
      return new ModelArchitecture(json, gpt, gpt.context(), nested);
    }
    LlamaReader reader = LlamaReader.of(config);
    return new ModelArchitecture(json, reader.read(), reader.positions(), nested);
  }

  /** The tensors. */
  public Layout layout() {
    return config.layout();
  }

  /** The sizes and the structure. */
  public DecoderConfig config() {
    return config;
  }

  /**
   * How llama.cpp computes a model like Llama.
   *
   * @throws IllegalArgumentException if it is another kind of model, or llama.cpp lacks its family
   */
  public GgufArchitecture gguf() {
    LlamaReader reader = LlamaReader.of(new ConfigJson(json));
    return reader.family().gguf(reader.read());
  }

  /** The vocabulary size. */
  public int vocabulary() {
    return config.vocabulary();
  }

  /** Whether its matrices are stored inputs × outputs. */
  public boolean isTransposed() {
    return config instanceof GptConfig;
  }

  /** The name of the token table in the layout. */
  String table() {
    return isTransposed() ? "wte.weight" : "model.embed_tokens.weight";
  }

  /** Whether the token table is also the output matrix. */
  boolean isTied() {
    return config instanceof LlamaConfig llama
        ? llama.tied()
        : new ConfigJson(json).flag("tie_word_embeddings", true);
  }

  /** The same with an output matrix of its own. */
  ModelArchitecture untied() {
    return isTied() ? of(json.deepCopy().put("tie_word_embeddings", false)) : this;
  }

  /**
   * The architecture of a core.
   *
   * @throws IllegalArgumentException if there is none of that size
   */
  public ModelArchitecture core(CoreSize size) {
    DecoderConfig core = config.core(size);
    ObjectNode changed = json.deepCopy();
    if (core instanceof GptConfig gpt) {
      changed.put("n_inner", gpt.inner()).put("n_layer", gpt.layers()).remove("num_hidden_layers");
    } else {
      changed.put("intermediate_size", ((LlamaConfig) core).inner());
      changed.put("num_hidden_layers", core.layers());
    }
    for (String key : List.of("layer_types", "no_rope_layers")) {
      if (changed.get(key) instanceof ArrayNode ofLayers) {
        while (ofLayers.size() > core.layers()) {
          ofLayers.remove(core.layers());
        }
      }
    }
    return of(changed, false);
  }

  ModelArchitecture withVocabulary(int tokens) {
    return tokens == vocabulary() ? this : of(json.deepCopy().put("vocab_size", tokens));
  }

  /** The same with the type of its stored weights, unless config.json names a type. */
  ModelArchitecture storedAs(Dtype stored) {
    ConfigJson values = new ConfigJson(json);
    if (values.has("dtype") || values.has("torch_dtype") || stored.bytes() != 2) {
      return this;
    }
    return of(json.deepCopy().put("torch_dtype", stored == Dtype.BF16 ? "bfloat16" : "float16"));
  }

  /** The hidden size. */
  public int width() {
    return config.width();
  }

  /** The maximum context length, in tokens. */
  public int positions() {
    return positions;
  }

  /** Creates a model with this architecture. */
  public LanguageModel create(Device device, TextLimits limits) {
    return config.create(device, limits);
  }

  /**
   * Maps the names of the layout's tensors to those in given files. The files use the names of
   * {@link Transformers#names}, with or without the leading prefix. A tied model may have its token
   * table under either name.
   *
   * @param stored names in the files
   */
  UnaryOperator<String> names(Set<String> stored) {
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

  /** Whether it is the text model inside a multimodal one. */
  public boolean isNested() {
    return nested;
  }

  /** Maps the names of the layout's tensors to those by which adapters know them. */
  public UnaryOperator<String> moduleNames() {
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
    return JSON.convertValue(written, new TypeReference<LinkedHashMap<String, Object>>() {});
  }

  /** The text of the config.json that was read, on one line. */
  public String text() {
    return json.toString();
  }
}
