package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.estafette.device.ComputePrecision;
import org.jspecify.annotations.Nullable;

/**
 * A device as PyTorch describes it.
 *
 * @param name such as {@code cuda:0}
 * @param title such as "NVIDIA GeForce RTX 4060"
 * @param memory in bytes; 0 for the CPU
 * @param precision of its products
 * @param build what computes on it, such as "CUDA 13.2"
 * @param integrated whether it is a part of the processor
 */
record TorchDevice(
    String name, String title, long memory, String precision, String build, boolean integrated) {
  /** Families whose activations exceed the range of float16, as Unsloth has found. */
  private static final List<String> OVERFLOWING =
      List.of("gemma3", "gemma4", "qwen3_5", "qwen3_moe", "gpt_oss");

  static TorchDevice of(JsonNode entry) {
    return new TorchDevice(
        entry.path("name").asText(),
        entry.path("title").asText(),
        entry.path("memory").asLong(),
        entry.path("precision").asText(),
        entry.path("build").asText(),
        entry.path("integrated").asBoolean());
  }

  boolean isCpu() {
    return name.equals("cpu");
  }

  /** Whether an entry of the key {@code device} means it. */
  boolean isNamed(String entry) {
    return entry.endsWith(":*")
        ? name.startsWith(entry.substring(0, entry.length() - 1))
        : name.equals(entry) || name.equals(entry + ":0") || entry.equals(name + ":0");
  }

  /**
   * The same in the precision for a model.
   *
   * @param asked null for the fastest. A GPU without bfloat16 takes its fastest instead
   * @param family the model's {@code model_type}
   */
  TorchDevice inPrecision(@Nullable ComputePrecision asked, String family) {
    boolean overflows =
        precision.equals("float16") && OVERFLOWING.stream().anyMatch(family::startsWith);
    String chosen = asked == ComputePrecision.FLOAT32 || overflows ? "float32" : precision;
    return new TorchDevice(name, title, memory, chosen, build, integrated);
  }

  /** For example "NVIDIA GeForce RTX 4060 (8 GB)", in the binary units that its box has. */
  String describe() {
    return isCpu() ? "cpu" : title + " (" + gigabytes() + " GB)";
  }

  /** The same within a sentence, and with the name that tells equal cards apart. */
  String inWords() {
    return isCpu() ? "the CPU" : "the " + describe() + " as " + name;
  }

  long gigabytes() {
    return Math.round(memory / (double) (1L << 30));
  }
}
