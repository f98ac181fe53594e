package org.estafette.format.gguf;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.algorithm.tokenizer.Tokenizers;
import org.estafette.format.ModelFileException;
import org.estafette.format.model.GenerationConfig;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.safetensors.SafetensorsWriter.Sink;

/**
 * A model as a GGUF file, with its adapters merged. The weights are read as they are written, one
 * tensor at a time.
 */
public final class GgufModel {
  private final List<String> cautions = new ArrayList<>();
  private final Contents contents;
  private final GgufTokenizer tokenizer;

  private GgufModel(ModelFolder folder, GgufType type) throws IOException {
    ModelArchitecture form = folder.form();
    this.contents =
        switch (form.config()) {
          case GptConfig gpt -> Gpt2Conversion.of(folder, gpt, type);
          case LlamaConfig llama -> LlamaConversion.of(folder, llama, type, cautions::add);
          default -> throw new IllegalArgumentException("llama.cpp has no " + form.config());
        };
    contents.reportUnquantized(cautions::add);
    this.tokenizer = new GgufTokenizer(tokenizer(folder), form.vocabulary(), cautions::add);
  }

  /** With the stop tokens of config.json, unless a generation_config.json has replaced them. */
  private static Tokenizer tokenizer(ModelFolder folder) throws IOException {
    Tokenizer own = folder.tokenizer();
    Map<String, byte[]> files = GenerationConfig.complete(own.files(), folder.form().content());
    return files.size() == own.files().size() ? own : Tokenizers.of(files);
  }

  /**
   * Checks a model without reading its weights.
   *
   * @param type of the matrices
   * @throws ModelFileException if llama.cpp could not load the model, would compute something else,
   *     or would find other tokens in ordinary text
   */
  public static GgufModel of(ModelFolder folder, GgufType type) throws IOException {
    String reason = folder.form().whyNotBuiltIn().orElse(null);
    if (reason != null) {
      throw new ModelFileException(
          folder.path()
              + " cannot become a GGUF file here: "
              + reason
              + "; export it as a folder, and give that to llama.cpp's convert_hf_to_gguf.py");
    }
    try {
      return new GgufModel(folder, type);
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(
          folder.path()
              + " cannot become a GGUF file: "
              + e.getMessage()
              + "; export it as a folder instead",
          e);
    }
  }

  /** Sentences on where the file differs from the model, or from the type that was asked for. */
  public List<String> cautions() {
    return List.copyOf(cautions);
  }

  /**
   * The text of a Modelfile for Ollama.
   *
   * @param file the name of the GGUF file beside it
   * @throws ModelFileException if a Modelfile cannot hold that name
   */
  public String modelfile(String file) throws ModelFileException {
    return Modelfile.text(file, tokenizer);
  }

  /**
   * Writes the file.
   *
   * @throws ModelFileException if a tensor is missing, or has a number that the type cannot store
   */
  public void writeTo(Sink sink) throws IOException {
    Map<String, Object> metadata = new LinkedHashMap<>(contents.metadata());
    metadata.putAll(tokenizer.metadata());
    GgufWriter.write(metadata, contents.tensors(), sink);
  }
}
