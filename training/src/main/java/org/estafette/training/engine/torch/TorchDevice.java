package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.estafette.platform.Gpu;

/**
 * A device as PyTorch describes it.
 *
 * @param name such as {@code cuda:0}
 * @param title such as "NVIDIA GeForce RTX 4060"
 * @param memory in bytes; 0 for the CPU
 * @param precision of its products; "fastest" until a GPU has been timed
 * @param build what computes on it, such as "CUDA 13.2"
 * @param integrated whether it is a part of the processor
 * @param options the optional settings with which it computes, such as "fused attention"
 * @param uuid tells a card from others of its model, in any machine; empty if it has none
 */
record TorchDevice(
    String name,
    String title,
    long memory,
    String precision,
    String build,
    boolean integrated,
    List<String> options,
    String uuid) {
  static final String FLOAT32 = "float32";

  static TorchDevice of(JsonNode entry) {
    return new TorchDevice(
        entry.path("name").asText(),
        entry.path("title").asText(),
        entry.path("memory").asLong(),
        entry.path("precision").asText(),
        entry.path("build").asText(),
        entry.path("integrated").asBoolean(),
        TorchProcess.texts(entry.path("options")),
        entry.path("uuid").asText());
  }

  boolean isCpu() {
    return name.equals("cpu");
  }

  /** The maker of a GPU. */
  Optional<Gpu.Vendor> vendor() {
    return switch (name.replaceFirst(":.*", "")) {
      case "cuda" -> Optional.of(build.startsWith("ROCm") ? Gpu.Vendor.AMD : Gpu.Vendor.NVIDIA);
      case "xpu" -> Optional.of(Gpu.Vendor.INTEL);
      case "mps" -> Optional.of(Gpu.Vendor.APPLE);
      default -> Optional.empty();
    };
  }

  /** Whether an entry of the key {@code device} means it. */
  boolean isNamed(String entry) {
    return entry.endsWith(":*")
        ? name.startsWith(entry.substring(0, entry.length() - 1))
        : name.equals(entry) || name.equals(entry + ":0") || entry.equals(name + ":0");
  }

  boolean needsTiming() {
    return precision.equals("fastest");
  }

  /**
   * Whether what it holds is in main memory. An integrated GPU with more than the system has must
   * have a part set aside by the firmware.
   */
  boolean sharesMemory(long mainMemory) {
    return name.equals("mps") || (integrated && memory <= mainMemory);
  }

  TorchDevice inPrecision(String chosen) {
    return new TorchDevice(name, title, memory, chosen, build, integrated, options, uuid);
  }

  TorchDevice withoutOptions() {
    return new TorchDevice(name, title, memory, precision, build, integrated, List.of(), uuid);
  }

  /** Equal for devices on which a model takes the same memory. */
  String kind() {
    return title + " in " + settings();
  }

  String optionsInWords() {
    return String.join(" and ", options);
  }

  /** For example "bfloat16 with fused attention". */
  String settings() {
    return options.isEmpty() ? precision : precision + " with " + optionsInWords();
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
