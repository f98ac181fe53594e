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

/** What a {@code config.json} describes: a language model without its weights. */
public final class ModelForm {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode json;
  private final DecoderConfig config;
  private final int positions;

  private ModelForm(ObjectNode json, DecoderConfig config, int positions) {
    this.json = json;
    this.config = config;
    this.positions = positions;
  }

  /**
   * Reads the text of a {@code config.json}.
   *
   * @throws UnknownModelException if it describes a model that we cannot compute; names what
   */
  public static ModelForm parse(String text) {
    try {
      return of(JSON.readTree(text));
    } catch (JsonProcessingException e) {
      throw new UnknownModelException("it is no JSON: " + e.getOriginalMessage());
    }
  }

  private static ModelForm of(JsonNode node) {
    if (!(node instanceof ObjectNode json)) {
      throw new UnknownModelException("it is no JSON object");
    }
    ConfigJson config = new ConfigJson(json);
    config.without("quantization_config", "weights in float32, float16 or bfloat16");
    for (String architecture : config.words("architectures")) {
      if (!architecture.endsWith("ForCausalLM")
          && !architecture.endsWith("LMHeadModel")
          && !architecture.endsWith("Model")) {
        throw config.refused("architectures", "one that continues texts, such as LlamaForCausalLM");
      }
    }
    if (config.word("model_type", "").equals("gpt2")) {
      GptConfig gpt = GptReader.read(config);
      return new ModelForm(json, gpt, gpt.context());
    }
    LlamaReader reader = LlamaReader.of(config);
    return new ModelForm(json, reader.read(), reader.positions());
  }

  /** The tensors. */
  public Layout layout() {
    return config.layout();
  }

  /** Different tokens that it knows. */
  public int vocabulary() {
    return config.vocabulary();
  }

  /** Whether its matrices are stored inputs × outputs. */
  public boolean isTransposed() {
    return config instanceof GptConfig;
  }

  /** Elements of a token's vector. */
  public int width() {
    return config.width();
  }

  /** Most tokens of a text that it was made for. */
  public int positions() {
    return positions;
  }

  /** A model of this form. */
  public LanguageModel create(Device device, TextLimits limits) {
    return config.create(device, limits);
  }

  /**
   * Maps the names of the layout's tensors to those in given files. These are as in the files that
   * we write ({@link Transformers#names}), or lack the first part.
   *
   * @param there names in the files
   */
  public UnaryOperator<String> names(Set<String> there) {
    String first = isTransposed() ? "transformer." : "model.";
    boolean bare = there.stream().noneMatch(name -> name.startsWith(first));
    return name -> {
      String saved = Transformers.names().apply(name);
      return bare && saved.startsWith(first) ? saved.substring(first.length()) : saved;
    };
  }

  /** The type of the weights that the folder names; float32 if it names none. */
  public String dtype() {
    ConfigJson values = new ConfigJson(json);
    return values.word("dtype", values.word("torch_dtype", "float32"));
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
