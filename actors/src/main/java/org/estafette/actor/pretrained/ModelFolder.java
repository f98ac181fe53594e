package org.estafette.actor.pretrained;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.estafette.actor.checkpoint.CheckpointException;
import org.estafette.actor.checkpoint.Transformers;
import org.estafette.actor.checkpoint.WeightFiles;
import org.estafette.actor.tokenizer.TokenizerFolder;
import org.estafette.algorithm.model.lora.Adapters;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * A Hugging Face model folder: {@code config.json}, weights in safetensors and the files of a
 * tokenizer. Instead of configuration and weights it may hold adapters for a model in another
 * folder.
 *
 * @param path the folder
 * @param form the architecture, from config.json
 * @param adapters the adapter configuration; null if the folder has a full model
 */
public record ModelFolder(Path path, ModelArchitecture form, @Nullable AdapterConfig adapters) {
  private static final String CONFIG = "config.json";

  /** Whether a path is such a folder. */
  public static boolean is(Path path) {
    return Files.isRegularFile(path.resolve(CONFIG)) || hasAdapters(path);
  }

  private static boolean hasAdapters(Path path) {
    return Files.isRegularFile(path.resolve(AdapterConfig.NAME));
  }

  /**
   * Reads a folder's architecture, without the weights.
   *
   * @throws CheckpointException if it has none, or an unsupported one; the message names the
   *     unsupported feature
   */
  public static ModelFolder open(Path path) throws IOException {
    Path config = path.resolve(CONFIG);
    if (!Files.isRegularFile(config) && hasAdapters(path)) {
      AdapterConfig adapters = AdapterConfig.read(path);
      return new ModelFolder(path, open(adapters.base()).form(), adapters);
    }
    if (!Files.isRegularFile(config)) {
      throw new CheckpointException(
          path
              + " is not a model folder (expected "
              + CONFIG
              + ", model.safetensors and a tokenizer's files, in Hugging Face format)");
    }
    try {
      return new ModelFolder(path, ModelArchitecture.parse(Files.readString(config)), null);
    } catch (IllegalArgumentException e) {
      throw new CheckpointException(config + ": " + e.getMessage(), e);
    }
  }

  /**
   * Reads the weights, which may be in float32, float16 or bfloat16. Adapters are merged into them.
   *
   * @throws CheckpointException if a tensor is missing or has another shape
   */
  public Float32Vector parameters() throws IOException {
    if (adapters == null) {
      Float32Vector parameters = Float32Vector.allocate(form.layout().length());
      try (WeightFiles weights = WeightFiles.open(path)) {
        weights.readInto(form.layout(), parameters, form.names(weights.names()));
      }
      return parameters;
    }
    Float32Vector parameters = open(adapters.base()).parameters();
    LoraLayout layout = new LoraLayout(adapters.lora(), form.layout(), form.isTransposed());
    Float32Vector trained = Float32Vector.allocate(layout.adapters().length());
    try (WeightFiles weights = WeightFiles.open(path)) {
      weights.readInto(layout.adapters(), trained, AdapterConfig.names(Transformers.names()));
    }
    try (Device cpu = Devices.open("cpu")) {
      Adapters.merge(cpu, layout, trained, parameters);
    }
    return parameters;
  }

  /** The folder's tokenizer, or that of the adapted model; the byte tokenizer if there is none. */
  public Tokenizer tokenizer() throws IOException {
    Tokenizer own = TokenizerFolder.open(path);
    return adapters != null && own instanceof ByteTokenizer
        ? open(adapters.base()).tokenizer()
        : own;
  }
}
