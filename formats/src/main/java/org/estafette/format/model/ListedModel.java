package org.estafette.format.model;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;

/**
 * A model that the built-in engine cannot compute. All that is known of it comes from config.json
 * and the list of its stored tensors.
 */
final class ListedModel {
  /** The context of a model that names no limit, such as Mamba. */
  private static final int POSITIONS = 2048;

  /** A matrix with a shorter side is not worth rounding. */
  private static final int SMALL = 32;

  /** The families with GPT-2's Conv1D layers. */
  private static final Set<String> TRANSPOSED = Set.of("gpt2", "gpt-sw3", "openai-gpt");

  private static final Pattern CONSTANT =
      Pattern.compile(".*\\.(inv_freq|masked_bias|causal_mask|position_ids|num_batches_tracked)");

  private static final Pattern OUTPUT =
      Pattern.compile("(.*\\.)?(lm_head|embed_out|output|output_projection|head|unembed)\\.weight");

  private static final Pattern TOKENS =
      Pattern.compile(
          "(.*\\.)?(embed_tokens|(word_|tok_)?embeddings?|wte|embed(_in)?|tokens_embed)\\.weight");

  private final String reason;
  private final ConfigJson whole;
  private final ConfigJson text;
  private final SortedMap<String, List<Integer>> shapes;
  private final TextBlocks blocks;
  private final Layout layout;
  private final String table;
  private final Optional<String> head;

  /**
   * @param reason why the built-in engine cannot compute it
   * @param shapes in {@link TensorRanges#ORDER}
   * @throws IllegalArgumentException if these are not the tensors of a language model
   */
  ListedModel(String reason, ConfigJson config, SortedMap<String, List<Integer>> shapes) {
    this.reason = reason;
    this.whole = config;
    this.text = textOf(config);
    this.shapes = shapes;
    this.blocks = new TextBlocks(config, text, shapes);
    this.layout = layoutOf(shapes, blocks);
    this.head = matrices().filter(OUTPUT.asMatchPredicate()).findFirst();
    // A tied model may have its token table under the name of the head.
    this.table =
        matrices()
            .filter(name -> !OUTPUT.matcher(name).matches() && TOKENS.matcher(name).matches())
            .max(Comparator.comparing(name -> shape(name).getFirst()))
            .or(() -> head)
            .or(() -> matrices().max(Comparator.comparing(name -> shape(name).getFirst())))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "its weights have no embedding matrix (expected model.embed_tokens.weight)"));
  }

  private static ConfigJson textOf(ConfigJson config) {
    return Stream.of("text_config", "llm_config", "language_config")
        .filter(config::isSet)
        .findFirst()
        .map(config::section)
        .orElse(config);
  }

  private static Layout layoutOf(Map<String, List<Integer>> shapes, TextBlocks blocks) {
    if (shapes.entrySet().stream().noneMatch(e -> blocks.isAdaptable(e.getKey(), e.getValue()))) {
      throw new IllegalArgumentException(
          "its blocks have no linear layers (expected names such as model.layers.0.mlp.up_proj)");
    }
    Layout.Builder builder = Layout.builder();
    shapes.forEach((name, shape) -> {
      builder.add(name, shape.stream().mapToInt(Integer::intValue).toArray());
      if (blocks.isAdaptable(name, shape)) {
        builder.hidden();
      }
    });
    return builder.build();
  }

  /**
   * The shapes of the tensors in files.
   *
   * @throws IllegalArgumentException if one that the model needs does not hold floats
   */
  static SortedMap<String, List<Integer>> shapesIn(WeightFiles weights) throws IOException {
    SortedMap<String, List<Integer>> shapes = new TreeMap<>(TensorRanges.ORDER);
    for (String name : weights.names()) {
      StoredTensor tensor = weights.get(name);
      if (isConstant(name, tensor) || tensor.size() == 0) {
        continue;
      }
      Require.argument(
          tensor.dtype().isFloating(),
          "tensor %s holds %s (expected float32, float16 or bfloat16); if the model is"
              + " quantized, take the one that it was made from",
          name,
          tensor.dtype());
      shapes.put(name, tensor.shape().stream().map(Math::toIntExact).toList());
    }
    return shapes;
  }

  /** Whether older releases of transformers saved it, although no release reads it. */
  static boolean isConstant(String name, StoredTensor tensor) {
    boolean mask = name.endsWith(".bias") && tensor.shape().size() == 4;
    return mask || CONSTANT.matcher(name).matches();
  }

  /** The text model's matrices outside its blocks. */
  private Stream<String> matrices() {
    return shapes.keySet().stream()
        .filter(name -> shape(name).size() == 2)
        .filter(name -> !blocks.contains(name) && !TextBlocks.isAside(name));
  }

  private List<Integer> shape(String name) {
    return Objects.requireNonNull(shapes.get(name));
  }

  String reason() {
    return reason;
  }

  SortedMap<String, List<Integer>> shapes() {
    return shapes;
  }

  Layout layout() {
    return layout;
  }

  TextBlocks blocks() {
    return blocks;
  }

  String table() {
    return table;
  }

  /** The name of the output matrix; empty if the token table is that too. */
  Optional<String> head() {
    return head.filter(name -> !name.equals(table));
  }

  /** Whether config.json says that the token table is also the output matrix. */
  boolean isSaidToBeTied() {
    return whole.flag("tie_word_embeddings", text.flag("tie_word_embeddings", false));
  }

  boolean isTransposed() {
    return TRANSPOSED.contains(text.string("model_type", ""));
  }

  /** The outputs; the token table of some multimodal models has further rows. */
  int vocabulary() {
    return size(shape(head.orElse(table)).getFirst(), "vocab_size");
  }

  int width() {
    return size(shape(table).getLast(), "hidden_size", "n_embd", "d_model");
  }

  int positions() {
    return size(
        POSITIONS, "max_position_embeddings", "n_positions", "max_seq_len", "model_max_length");
  }

  private int size(int otherwise, String... keys) {
    return Stream.of(keys)
        .filter(text::isSet)
        .findFirst()
        .map(key -> text.positiveInt(key, otherwise))
        .orElse(otherwise);
  }

  Rounding rounding(TensorSpec tensor) {
    List<Integer> shape = tensor.shape();
    if (shape.size() < 2 || Math.min(shape.get(shape.size() - 2), shape.getLast()) < SMALL) {
      return Rounding.NONE;
    }
    if (blocks.contains(tensor.name())) {
      return blocks.isProduct(tensor.name(), shape) ? Rounding.ofProduct(tensor) : Rounding.NONE;
    }
    // Gemma has a second table, with inputs for each layer, that is larger than all its blocks.
    boolean ofTokens = shape.size() == 2 && 2L * shape.getFirst() > vocabulary();
    return ofTokens && !TextBlocks.isAside(tensor.name()) ? Rounding.MILD : Rounding.NONE;
  }
}
