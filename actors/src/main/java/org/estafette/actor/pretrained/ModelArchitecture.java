package org.estafette.actor.pretrained;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.estafette.actor.checkpoint.Transformers;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.device.Device;
import org.estafette.memory.Layout;

/** A language model's architecture, as described by a {@code config.json}. */
public final class ModelArchitecture {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode json;
  private final DecoderConfig config;
  private final int positions;

  private ModelArchitecture(ObjectNode json, DecoderConfig config, int positions) {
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
    try {
      return of(JSON.readTree(text));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("it is not valid JSON: " + e.getOriginalMessage());
    }
  }

  private static ModelArchitecture of(JsonNode node) {
    if (!(node instanceof ObjectNode json)) {
      throw new IllegalArgumentException("it is not a JSON object");
    }
    ConfigJson config = new ConfigJson(json);
    config.expectAbsent("quantization_config", "weights in float32, float16 or bfloat16");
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
      return new ModelArchitecture(json, gpt, gpt.context());
    }
    LlamaReader reader = LlamaReader.of(config);
    return new ModelArchitecture(json, reader.read(), reader.positions());
  }

  /** The tensors. */
  public Layout layout() {
    return config.layout();
  }

  /** The vocabulary size. */
  public int vocabulary() {
    return config.vocabulary();
  }

  /** Whether its matrices are stored inputs × outputs. */
  public boolean isTransposed() {
    return config instanceof GptConfig;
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
   * {@link Transformers#names}, with or without the leading prefix.
   *
   * @param stored names in the files
   */
  public UnaryOperator<String> names(Set<String> stored) {
    String prefix = isTransposed() ? "transformer." : "model.";
    boolean bare = stored.stream().noneMatch(name -> name.startsWith(prefix));
    return name -> {
      String saved = Transformers.names().apply(name);
      return bare && saved.startsWith(prefix) ? saved.substring(prefix.length()) : saved;
    };
  }

  /** The weights' dtype according to config.json; float32 by default. */
  public String dtype() {
    ConfigJson values = new ConfigJson(json);
    return values.string("dtype", values.string("torch_dtype", "float32"));
  }

  /** The content of config.json for weights in float32. */
  public Map<String, Object> content() {
    return content("float32");
  }

  /** The content of config.json for weights of that type. */
  public Map<String, Object> content(String dtype) {
    ObjectNode written = json.deepCopy();
    written.put(written.has("dtype") ? "dtype" : "torch_dtype", dtype);
    return JSON.convertValue(written, new TypeReference<LinkedHashMap<String, Object>>() {});
  }

  /** The text of the config.json that was read, on one line. */
  public String text() {
    return json.toString();
  }
}
