package org.estafette.format.gguf;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.ModelFileException;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.ModelTerms;
import org.estafette.format.model.TransformersFiles;
import org.estafette.format.safetensors.SafetensorsWriter.Sink;
import org.estafette.notice.Texts;

/**
 * A model as a GGUF file, with its adapters merged. The weights are read as they are written, one
 * tensor at a time.
 */
public final class GgufModel {
  private final List<String> cautions = new ArrayList<>();
  private final Contents contents;
  private final GgufTokenizer tokenizer;
  private final Sampling sampling;
  private final Modelfile modelfile;

  private GgufModel(
      ModelFolder folder, Tokenizer trained, GgufType type, boolean longContext, boolean forChats)
      throws IOException {
    this.contents = convert(folder, type, longContext, cautions::add);
    contents.reportUnquantized(cautions::add);
    Tokenizer own = TransformersFiles.withStops(folder.form().content(), trained);
    this.tokenizer =
        new GgufTokenizer(
            own, folder.form().vocabulary(), contents.architecture(), forChats, cautions::add);
    this.sampling = new Sampling(own);
    this.modelfile = new Modelfile(tokenizer, sampling, contents.architecture(), cautions::add);
  }

  private static Contents convert(
      ModelFolder folder, GgufType type, boolean longContext, Consumer<String> cautions)
      throws IOException {
    ModelArchitecture form = folder.form();
    if (form.whyNotBuiltIn().isPresent()) {
      return ListedConversion.of(folder, type, cautions);
    }
    return switch (form.config()) {
      case GptConfig gpt -> Gpt2Conversion.of(folder, gpt, type);
      case LlamaConfig llama -> LlamaConversion.of(folder, llama, type, longContext, cautions);
      default -> throw new IllegalArgumentException("llama.cpp has no " + form.config());
    };
  }

  /**
   * Checks a model without reading its weights.
   *
   * @param tokenizer with the templates that the model was trained with
   * @param type of the matrices
   * @param longContext whether the file gets the model's whole context, even where llama.cpp then
   *     computes something else
   * @param forChats whether chats get the right tokens, where plain texts cannot have them too
   * @throws NeedsConverterException if only llama.cpp's converter may know the model
   * @throws ModelFileException if llama.cpp could not load the model, would compute something else,
   *     or would find other tokens in ordinary text
   */
  public static GgufModel of(
      ModelFolder folder, Tokenizer tokenizer, GgufType type, boolean longContext, boolean forChats)
      throws IOException {
    try {
      return new GgufModel(folder, tokenizer, type, longContext, forChats);
    } catch (NeedsConverterException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new ModelFileException(
          Texts.format(
              "%s cannot become a GGUF file: %s; export it as a folder instead",
              folder.path(), e.getMessage()),
          e);
    }
  }

  /** Whether only llama.cpp's converter may know the family of a model. It reads no weights. */
  public static boolean needsConverter(ModelFolder folder) throws IOException {
    try {
      convert(folder, GgufType.F16, false, _ -> {});
      return false;
    } catch (IllegalArgumentException e) {
      return true;
    }
  }

  /** Sentences on where the file differs from the model, or from the type that was asked for. */
  public List<String> cautions() {
    return List.copyOf(cautions);
  }

  /** Why Ollama would get the model's chats wrong, so that it must have no {@link #modelfile}. */
  public Optional<String> whyNotForOllama() {
    return modelfile.obstacle();
  }

  /**
   * The text of a Modelfile for Ollama.
   *
   * @param file the name of the GGUF file beside it
   * @throws ModelFileException if a Modelfile cannot hold that name
   */
  public String modelfile(String file, ModelTerms terms) throws ModelFileException {
    return modelfile.text(file, terms);
  }

  /**
   * Writes the file.
   *
   * @param name by which programs show the model
   * @throws ModelFileException if a tensor is missing, or has a number that the type cannot store
   */
  public void writeTo(Sink sink, String name, ModelTerms terms) throws IOException {
    Map<String, Object> metadata = new LinkedHashMap<>(contents.metadata());
    // llama.cpp splits text in another way for models with these names.
    metadata.put("general.name", name.replaceAll("(?i)(phi(?=-?3)|modern(?=-bert))-?", "$1 "));
    terms
        .fields()
        .forEach((field, value) -> {
          if (field.equals("base_model")) {
            metadata.put("general.base_model.count", 1);
            metadata.put("general.base_model.0.organization", value.replaceFirst("/.*", ""));
            metadata.put("general.base_model.0.name", value.replaceFirst(".*/", ""));
          } else {
            metadata.put("general." + field.replace('_', '.'), value);
          }
        });
    sampling.describe(metadata);
    metadata.putAll(tokenizer.metadata());
    GgufWriter.write(metadata, contents.tensors(), sink);
  }
}
