package org.estafette.algorithm.model.llama;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.FrozenProducts.Matrices;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a model like Llama.
 *
 * @param width embedding width, C
 * @param inner hidden width of a block's feed-forward network
 * @param attention of all blocks
 * @param windows for each block the number of latest tokens that a token sees; {@link #ALL} for all
 * @param rotations for each block its rotary position embedding
 * @param epsilon of the RMS norms
 * @param innerBias whether the network's matrices have biases
 * @param tied whether the output uses the token table instead of a matrix of its own
 * @param variant what else differs from Llama
 */
public record LlamaConfig(
    int vocabulary,
    int width,
    int inner,
    Attention attention,
    List<Integer> windows,
    List<Rotation> rotations,
    double epsilon,
    boolean innerBias,
    boolean tied,
    LlamaVariant variant)
    implements DecoderConfig {
  /** The window of a block with full attention. */
  public static final int ALL = Integer.MAX_VALUE;

  /**
   * Attention of a block.
   *
   * @param keyHeads number of key-value heads, which the query heads share
   * @param headWidth elements of a query, key or value, an even number
   * @param bias whether queries, keys and values have biases
   * @param outBias whether the output projection has one
   * @param normed whether queries and keys are normed before their rotation
   */
  public record Attention(
      int heads, int keyHeads, int headWidth, boolean bias, boolean outBias, boolean normed) {
    /**
     * @throws IllegalArgumentException if the heads cannot share keys, or a head cannot be rotated
     */
    public Attention {
      Require.argument(
          heads >= 1 && keyHeads >= 1 && heads % keyHeads == 0,
          "heads=%d, keyHeads=%d (expected heads to be a multiple of keyHeads, both >= 1)",
          heads,
          keyHeads);
      Require.argument(
          headWidth >= 2 && headWidth % 2 == 0,
          "headWidth=%s (expected an even number, since halves are rotated)",
          headWidth);
    }

    /** Elements of all heads' queries. */
    int width() {
      return heads * headWidth;
    }

    /** Elements of all keys, and of all values. */
    int keyWidth() {
      return keyHeads * headWidth;
    }

    /** Elements of queries, keys and values. */
    int inputWidth() {
      return width() + 2 * keyWidth();
    }
  }

  /**
   * @throws IllegalArgumentException if a size is below 1, or the rotations do not fit
   */
  public LlamaConfig {
    Require.argument(
        vocabulary >= 1 && width >= 1 && inner >= 1 && !windows.isEmpty(),
        "vocabulary=%d, width=%d, inner=%d, layers=%d (expected all >= 1)",
        vocabulary,
        width,
        inner,
        windows.size());
    windows = List.copyOf(windows);
    rotations = List.copyOf(rotations);
    int rotated = variant.rotatedWidth(attention.headWidth);
    Require.argument(
        rotations.size() == windows.size()
            && rotated >= 2
            && rotated <= attention.headWidth
            && rotated % 2 == 0,
        "%d rotations of %d elements (expected %d, of an even number up to %d)",
        rotations.size(),
        rotated,
        windows.size(),
        attention.headWidth);
    List<Integer> switches =
        rotations.stream().map(Rotation::shortTexts).filter(n -> n != ALL).distinct().toList();
    Require.argument(
        switches.size() <= 1,
        "rotations that change after %s tokens (expected the same for all blocks)",
        switches);
    if (variant.scales().scores() != 1
        && (rotated < attention.headWidth || rotations.contains(Rotation.NONE))) {
      throw new IllegalArgumentException(
          "scores="
              + variant.scales().scores()
              + " (expected 1 unless all blocks rotate whole heads, which applies this factor)");
    }
  }

  /** Llama's own blocks, all with the same rotation. */
  public LlamaConfig(
      int vocabulary,
      int width,
      int inner,
      Attention attention,
      List<Integer> windows,
      Rotary rotary,
      double epsilon,
      boolean innerBias,
      boolean tied) {
    this(
        vocabulary,
        width,
        inner,
        attention,
        windows,
        Collections.nCopies(windows.size(), rotary),
        epsilon,
        innerBias,
        tied,
        LlamaVariant.PLAIN);
  }

  /**
   * The rotation of all blocks.
   *
   * @throws IllegalStateException if they differ or it is of another kind; see {@link #rotations}
   */
  public Rotary rotary() {
    if (rotations.getFirst() instanceof Rotary first
        && rotations.stream().allMatch(first::equals)) {
      return first;
    }
    throw new IllegalStateException("rotations=" + rotations + " (expected one Rotary for all)");
  }

  /** Elements that one norm of queries spans. */
  int queryNormWidth() {
    return variant.acrossHeads() ? attention.width() : attention.headWidth;
  }

  /** Elements that one norm of keys spans. */
  int keyNormWidth() {
    return variant.acrossHeads() ? attention.keyWidth() : attention.headWidth;
  }

  @Override
  public int layers() {
    return windows.size();
  }

  @Override
  public int shortTexts() {
    return rotations.stream().mapToInt(Rotation::shortTexts).min().orElseThrow();
  }

  @Override
  public AttentionShape attentionShape(int layer, int sequences, int tokens) {
    return new AttentionShape(
        sequences,
        tokens,
        attention.heads,
        attention.headWidth,
        attention.keyHeads,
        windows.get(layer));
  }

  @Override
  public int stacked(String tensor) {
    return tensor.contains(LlamaNames.FUSED_GATES) ? 2 : 1;
  }

  @Override
  public Llama create(Device device, TextLimits limits) {
    return new Llama(device, this, limits);
  }

  /** The tensors, with the names and shapes of Python's transformers. */
  @Override
  public Layout layout() {
    Layout.Builder b = Layout.builder();
    b.add(LlamaNames.TABLE, vocabulary, width);
    for (int l = 0; l < layers(); l++) {
      LlamaNames names = new LlamaNames(this, l);
      addMatrices(b, names.attention(), attention.bias);
      addNorm(b, names.queryNorm(), queryNormWidth());
      addNorm(b, names.keyNorm(), keyNormWidth());
      addMatrices(b, names.out(), attention.outBias);
      addMatrices(b, names.gates(), innerBias);
      addMatrices(b, names.down(), innerBias);
      addNorm(b, names.beforeAttention(), width);
      addNorm(b, names.afterAttention(), width);
      addNorm(b, names.beforeNetwork(), width);
      addNorm(b, names.afterNetwork(), width);
    }
    b.add(LlamaNames.NORM, width);
    if (!tied) {
      b.add(LlamaNames.HEAD, vocabulary, width);
    }
    return b.build();
  }

  /** Matrices that share their input lie side by side, and so do their biases. */
  private static void addMatrices(Layout.Builder b, Matrices matrices, boolean biases) {
    List<String> names = matrices.names();
    for (int i = 0; i < names.size(); i++) {
      b.add(names.get(i), matrices.outputs().get(i), matrices.inputs()).hidden();
    }
    for (int i = 0; biases && i < names.size(); i++) {
      b.add(LlamaNames.bias(names.get(i)), matrices.outputs().get(i));
    }
  }

  private static void addNorm(Layout.Builder b, @Nullable String name, int width) {
    if (name != null) {
      b.add(name, width);
    }
  }

  /**
   * The content of {@code config.json} for {@code LlamaForCausalLM} of Python's transformers, for a
   * new model: without sliding windows, query norms or RoPE scaling, which other model classes
   * have.
   *
   * @param positions maximum tokens per text
   */
  public Map<String, Object> forTransformers(int positions) {
    Map<String, Object> config = new LinkedHashMap<>();
    config.put("model_type", "llama");
    config.put("architectures", List.of("LlamaForCausalLM"));
    config.put("vocab_size", vocabulary);
    config.put("max_position_embeddings", positions);
    config.put("hidden_size", width);
    config.put("intermediate_size", inner);
    config.put("num_hidden_layers", layers());
    config.put("num_attention_heads", attention.heads);
    config.put("num_key_value_heads", attention.keyHeads);
    config.put("head_dim", attention.headWidth);
    config.put("hidden_act", "silu");
    config.put("rms_norm_eps", epsilon);
    config.put("rope_theta", rotary().base());
    config.put("attention_bias", attention.bias);
    config.put("mlp_bias", innerBias);
    config.put("tie_word_embeddings", tied);
    config.put("bos_token_id", null);
    config.put("eos_token_id", null);
    config.put("torch_dtype", "float32");
    return config;
  }

  @Override
  public String toString() {
    return Texts.format(
        "Llama[vocabulary=%d, layers=%d, heads=%d/%d, width=%d]",
        vocabulary, layers(), attention.heads, attention.keyHeads, width);
  }
}
