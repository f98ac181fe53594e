package org.estafette.actor.pretrained;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.estafette.actor.checkpoint.CheckpointException;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;

/**
 * {@code adapter_config.json} of Python's peft: names the base model of a folder's adapters.
 *
 * @param base folder of the model
 * @param lora which of its matrices are adapted
 */
public record AdapterConfig(Path base, LoraConfig lora) {
  /** The file name. */
  public static final String NAME = "adapter_config.json";

  /** The prefix of all adapter tensor names in peft. */
  private static final String PREFIX = "base_model.model.";

  private static final ObjectMapper JSON = new ObjectMapper();

  static AdapterConfig read(Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    JsonNode json = JSON.readTree(file.toFile());
    ConfigJson c = new ConfigJson(json);
    try {
      c.oneOf("peft_type", "LORA");
      c.oneOf("bias", "none");
      c.expect("use_dora", false);
      c.expect("use_rslora", false);
      JsonNode targets = json.path("target_modules");
      List<String> names =
          targets.isTextual() ? List.of(targets.asText()) : c.strings("target_modules");
      Path base = Path.of(c.string("base_model_name_or_path", ""));
      Path found = base.isAbsolute() ? base : folder.toAbsolutePath().resolve(base).normalize();
      if (!Files.isDirectory(found) || Files.isSameFile(found, folder)) {
        throw c.unsupported("base_model_name_or_path", "the folder of the model that was adapted");
      }
      return new AdapterConfig(
          found,
          new LoraConfig(
              c.positiveInt("r", 8),
              c.number("lora_alpha", 8),
              names.equals(List.of("all-linear")) ? List.of(LoraConfig.ALL) : names));
    } catch (IllegalArgumentException e) {
      throw new CheckpointException(file + ": " + e.getMessage(), e);
    }
  }

  /**
   * The file's content for adapters trained here.
   *
   * @param base folder of the model
   * @param transposed whether the model's matrices are stored inputs × outputs
   */
  public static byte[] content(Path base, LoraLayout layout, boolean transposed) {
    ObjectNode json = JSON.createObjectNode();
    json.put("peft_type", "LORA");
    json.put("task_type", "CAUSAL_LM");
    json.put("base_model_name_or_path", base.toString());
    json.put("r", layout.config().rank());
    json.put("lora_alpha", layout.config().alpha());
    json.put("lora_dropout", 0.0);
    json.put("bias", "none");
    json.put("fan_in_fan_out", transposed);
    json.put("inference_mode", true);
    layout.parts().forEach(json.putArray("target_modules")::add);
    return json.toPrettyString().getBytes(StandardCharsets.UTF_8);
  }

  /** Maps the names of adapters to those in files, given how the model's own are mapped. */
  public static UnaryOperator<String> names(UnaryOperator<String> model) {
    return name -> PREFIX + model.apply(name);
  }
}
