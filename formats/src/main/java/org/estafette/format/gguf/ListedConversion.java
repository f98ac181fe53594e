package org.estafette.format.gguf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.format.gguf.GgufWriter.Rows;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.TensorSpec;

/**
 * What the conversions of the PyTorch engine's families share. They go by config.json and the
 * stored tensors, and take sizes from these where they can, since transformers has defaults.
 */
final class ListedConversion {
  private static final String TABLE = "embed_tokens.weight";
  private static final String HEAD = "lm_head.weight";
  private static final Pattern EXPERT = Pattern.compile("\\.experts\\.(\\d+)\\.");

  private final ModelArchitecture form;

  /** The tensors of the text model, named as if it stood alone. */
  private final Map<String, TensorSpec> tensors = new LinkedHashMap<>();

  /** The settings of the text model. */
  final JsonNode config;

  final Contents out;

  private ListedConversion(ModelFolder folder, JsonNode config, String architecture, GgufType type)
      throws IOException {
    this.form = folder.form();
    this.config = config;
    List<TensorSpec> all = form.layout().tensors();
    String prefix =
        all.stream()
            .map(TensorSpec::name)
            .filter(name -> name.endsWith("." + TABLE) && !name.startsWith("mtp."))
            .map(name -> name.substring(0, name.length() - TABLE.length()))
            .findFirst()
            .orElseThrow(() -> new NeedsConverterException("its weights have no " + TABLE));
    for (TensorSpec tensor : all) {
      if (tensor.name().endsWith(HEAD)) {
        tensors.put(HEAD, tensor);
      } else if (tensor.name().startsWith(prefix)) {
        tensors.put("model." + tensor.name().substring(prefix.length()), tensor);
      }
    }
    this.out = new Contents(folder, architecture, type, !tensors.containsKey(HEAD));
    out.mapUnchanged();
    out.put("block_count", layers());
    out.put("context_length", form.positions());
    out.put("embedding_length", form.width());
    out.put("attention.layer_norm_rms_epsilon", config.path("rms_norm_eps").asDouble(1e-6));
    expect("attention_bias", "false");
  }

  /**
   * @throws NeedsConverterException if the family, or this variant of it, is unknown here
   */
  static Contents of(ModelFolder folder, GgufType type, Consumer<String> cautions)
      throws IOException {
    JsonNode whole = new ObjectMapper().valueToTree(folder.form().content());
    JsonNode text = whole.has("text_config") ? whole.get("text_config") : whole;
    String family = whole.path("model_type").asText();
    Contents out =
        switch (family) {
          case "qwen3_moe" ->
              QwenConversions.qwen3Moe(new ListedConversion(folder, text, "qwen3moe", type));
          case "qwen3_5", "qwen3_5_text" ->
              QwenConversions.qwen35(new ListedConversion(folder, text, "qwen35", type));
          case "gemma4", "gemma4_text" ->
              Gemma4Conversion.of(new ListedConversion(folder, text, "gemma4", type));
          default ->
              throw new NeedsConverterException(
                  "Estafette cannot convert this " + family + " model");
        };
    if (folder.form().isMultimodal()) {
      cautions.accept("the file has only the text model, so it reads no images or sound");
    }
    return out;
  }

  int layers() {
    return form.layers();
  }

  /** Leaves any other value of a key to llama.cpp's converter. The key may be missing. */
  void expect(String key, String... known) {
    expect(config, key, known);
  }

  static void expect(JsonNode section, String key, String... known) {
    if (section.hasNonNull(key) && !Set.of(known).contains(section.get(key).asText())) {
      throw new NeedsConverterException(
          key + "=" + section.get(key) + " (expected " + String.join(" or ", known) + ")");
    }
  }

  boolean has(int block, String tensor) {
    return tensors.containsKey("model.layers." + block + "." + tensor);
  }

  /** The first dimension of a block's tensor. */
  int length(int block, String tensor) {
    String name = "model.layers." + block + "." + tensor;
    TensorSpec spec = tensors.get(name);
    if (spec == null) {
      throw new NeedsConverterException("its weights have no " + name);
    }
    return spec.shape().getFirst();
  }

  /** A number for each block, or a single one if they are all the same. */
  Object perBlock(IntUnaryOperator number) {
    int[] all = IntStream.range(0, layers()).map(number).toArray();
    return IntStream.of(all).distinct().count() == 1 ? (Object) all[0] : all;
  }

  /**
   * Describes the heads of a block with attention.
   *
   * @param outputs of q_proj for each element of a head
   * @return their width
   */
  int putHeads(int block, int outputs) {
    int width = length(block, "self_attn.q_norm.weight");
    out.put("attention.head_count", length(block, "self_attn.q_proj.weight") / width / outputs);
    out.put("attention.head_count_kv", length(block, "self_attn.k_proj.weight") / width);
    out.put("attention.key_length", width);
    out.put("attention.value_length", width);
    return width;
  }

  /**
   * Adds all tensors. llama.cpp wants the matrices of a block's experts in one.
   *
   * @param changes for each name in llama.cpp
   */
  Contents withTensors(TensorNames names, Function<String, UnaryOperator<Rows>> changes) {
    Map<String, List<TensorSpec>> experts = new LinkedHashMap<>();
    tensors.forEach((stored, tensor) -> {
      Matcher expert = EXPERT.matcher(stored);
      if (expert.find()) {
        // The layout has them in the order of their numbers.
        experts
            .computeIfAbsent(names.of(expert.replaceFirst(".experts.")), _ -> new ArrayList<>())
            .add(tensor);
      } else {
        String name = names.of(stored);
        out.add(name, tensor, changes.apply(name));
      }
    });
    experts.forEach(out::addStacked);
    return out;
  }
}
