package org.estafette.algorithm.model.llama;

import com.google.auto.service.AutoService;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.model.SpecialTokens;
import org.estafette.notice.Texts;

/** {@code model.kind = "llama"}: a new model. */
@AutoService(ModelProvider.class)
public final class LlamaProvider implements ModelProvider {
  private static final double EPSILON = 1e-5;

  /** The default inner width is rounded up to a multiple of this. */
  private static final int INNER_MULTIPLE = 64;

  private static final Option<String> SIZE =
      Option.choice(
          "llama.size",
          "20m",
          List.copyOf(Size.ALL.keySet()),
          Texts.format(
              "Sizes of Liu et al. (2024) with 32,000 tokens: %s. The keys below change parts of"
                  + " it.",
              String.join(", ", Size.ALL.keySet())));
  private static final Option<Optional<Integer>> LAYERS =
      Option.integer("llama.layers", 1, Range.within(1, 4096), "Transformer blocks.").or("auto");
  private static final Option<Optional<Integer>> WIDTH =
      Option.integer("llama.width", 1, Range.within(1, 1 << 20), "Width of a token's vector.")
          .or("auto");
  private static final Option<Optional<Integer>> HEADS =
      Option.integer(
              "llama.heads", 1, Range.atLeast(1), "Attention heads per block, a divisor of width.")
          .or("auto");
  private static final Option<Optional<Integer>> KEY_HEADS =
      Option.integer(
              "llama.key-heads",
              1,
              Range.atLeast(1),
              "Heads with keys and values of their own; the others share them. \"auto\": all.")
          .or("auto");
  private static final Option<Optional<Integer>> INNER_WIDTH =
      Option.integer(
              "llama.inner",
              1,
              Range.atLeast(1),
              "Width within a block's network. \"auto\": 8/3 of the width.")
          .or("auto");
  private static final Option<Boolean> TIED =
      Option.flag("llama.tied", true, "Whether input and output share one embedding.");

  /** Layers, width and heads of a size. */
  private record Size(int layers, int width, int heads) {
    static final Map<String, Size> ALL = new LinkedHashMap<>();

    static {
      ALL.put("20m", new Size(6, 256, 4));
      ALL.put("60m", new Size(3, 896, 16));
      ALL.put("150m", new Size(12, 896, 16));
      ALL.put("400m", new Size(12, 1536, 12));
    }
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "llama",
        "Llama, over the tokens of the data's tokenizer.",
        SIZE,
        LAYERS,
        WIDTH,
        HEADS,
        KEY_HEADS,
        INNER_WIDTH,
        TIED);
  }

  @Override
  public int width(OptionValues values) {
    return values.get(WIDTH).orElse(size(values).width);
  }

  private static Size size(OptionValues values) {
    return Objects.requireNonNull(Size.ALL.get(values.get(SIZE)));
  }

  @Override
  public Model create(Request request) {
    return new Llama(request.device(), config(request), request.limits());
  }

  private static LlamaConfig config(Request request) {
    OptionValues o = request.values();
    Size size = size(o);
    int width = o.get(WIDTH).orElse(size.width);
    int heads = o.get(HEADS).orElse(size.heads);
    if (width % heads != 0 || width / heads % 2 != 0) {
      throw new IllegalArgumentException(
          Texts.format(
              "llama.width=%d with llama.heads=%d (expected width / heads to be an even integer)",
              width, heads));
    }
    int inner =
        o.get(INNER_WIDTH)
            .orElse((8 * width / 3 + INNER_MULTIPLE - 1) / INNER_MULTIPLE * INNER_MULTIPLE);
    return new LlamaConfig(
        request.dataset().tokenizer().vocabulary(),
        width,
        inner,
        new LlamaConfig.Attention(
            heads, o.get(KEY_HEADS).orElse(heads), width / heads, false, false, false),
        Collections.nCopies(o.get(LAYERS).orElse(size.layers), LlamaConfig.ALL),
        Rotary.standard(),
        EPSILON,
        false,
        o.get(TIED));
  }

  @Override
  public Map<String, Object> transformersConfig(Request request) {
    Map<String, Object> config = config(request).forTransformers(request.context());
    SpecialTokens.put(config, request.dataset().tokenizer());
    return config;
  }
}
