package org.estafette.format.model;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The text model inside a multimodal one, such as {@code gemma3_text} in {@code gemma3}. */
final class TextModel {
  /** Its place among the modules of the whole model, which is how peft names them. */
  static final String MODULES = "model.language_model.";

  /** Its place in files, which depends on the release of transformers that saved them. */
  private static final List<String> STORED =
      List.of("language_model.model.", MODULES, "language_model.", MODULES + "model.");

  /** Keys of the whole model that hold for its text model. */
  private static final List<String> SHARED =
      List.of(
          "dtype",
          "torch_dtype",
          "tie_word_embeddings",
          "bos_token_id",
          "eos_token_id",
          "pad_token_id",
          "quantization_config",
          "transformers_weights");

  private TextModel() {}

  /** Its own config.json; null unless the given model has a text model of a known family. */
  static @Nullable ObjectNode config(ObjectNode whole) {
    ConfigJson c = new ConfigJson(whole);
    String type = c.string("model_type", "") + "_text";
    if (!LlamaReader.knows(type)) {
      return null;
    }
    ObjectNode text =
        whole.get("text_config") instanceof ObjectNode given
            ? given.deepCopy()
            : whole.objectNode();
    text.put("model_type", type);
    ArrayNode classes = text.putArray("architectures");
    c.strings("architectures")
        .forEach(name -> classes.add(name.replace("ForConditionalGeneration", "ForCausalLM")));
    SHARED.stream().filter(c::has).forEach(key -> text.set(key, whole.get(key)));
    return text;
  }

  /** The name of one of its tensors among the modules of the whole model. */
  static String moduleName(String tensor) {
    return tensor.replaceFirst("^model\\.", MODULES);
  }

  /** The name of one of its tensors in files with these names. */
  static String storedName(String tensor, Set<String> stored) {
    if (tensor.equals(ModelArchitecture.HEAD)) {
      return stored.contains("language_model." + tensor) ? "language_model." + tensor : tensor;
    }
    String place =
        STORED.stream()
            .filter(each -> stored.contains(each + "norm.weight"))
            .findFirst()
            .orElse(STORED.getFirst());
    return tensor.replaceFirst("^model\\.", place);
  }
}
