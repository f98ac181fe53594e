package org.estafette.algorithm.model;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;

/**
 * GPT-2 (Radford et al., 2019): pre-layer-norm blocks of causal attention and a GELU network,
 * learned positions, softmax over the vocabulary.
 */
public final class Gpt extends Decoder {
  private static final double DEVIATION = 0.02;

  private final GptConfig config;

  /**
   * Allocates nothing on the device.
   *
   * @param batch maximum sequences per batch
   * @throws IllegalArgumentException if the batch is below 1
   */
  public Gpt(Device device, GptConfig config, int batch) {
    this(device, config, TextLimits.of(batch, config.context()));
  }

  /**
   * Allocates nothing on the device.
   *
   * @throws IllegalArgumentException if texts may be longer than the model's context
   */
  public Gpt(Device device, GptConfig config, TextLimits limits) {
    super(
        device,
        config,
        checked(limits, config),
        (weights, largest, allocator) ->
            new GptPasses(device, config, weights, largest, limits.recompute(), allocator));
    this.config = config;
  }

  private static TextLimits checked(TextLimits limits, GptConfig config) {
    if (limits.length() > config.context()) {
      throw new IllegalArgumentException(
          Texts.format(
              "sequences of %d tokens (expected at most %d, the model's context length)",
              limits.length(), config.context()));
    }
    return limits;
  }

  /**
   * GPT-2's initialization: normal with standard deviation 0.02, or 0.02/√(2L) for projections into
   * the residual stream; biases 0, layer norms 1.
   */
  @Override
  public void initialize(Float32Vector parameters, long seed) {
    parameters.fill(0);
    normal(parameters, "wte.weight", DEVIATION, seed);
    normal(parameters, "wpe.weight", DEVIATION, seed);
    double residual = DEVIATION / Math.sqrt(2.0 * config.layers());
    for (int l = 0; l < config.layers(); l++) {
      String h = "h." + l + ".";
      InitialValues.constant(parameters, layout(), h + "ln_1.weight", 1);
      InitialValues.constant(parameters, layout(), h + "ln_2.weight", 1);
      normal(parameters, h + "attn.c_attn.weight", DEVIATION, seed);
      normal(parameters, h + "attn.c_proj.weight", residual, seed);
      normal(parameters, h + "mlp.c_fc.weight", DEVIATION, seed);
      normal(parameters, h + "mlp.c_proj.weight", residual, seed);
    }
    InitialValues.constant(parameters, layout(), "ln_f.weight", 1);
    if (!config.tied()) {
      normal(parameters, "lm_head.weight", DEVIATION, seed);
    }
  }

  private void normal(Float32Vector parameters, String name, double deviation, long seed) {
    InitialValues.normal(parameters, layout(), name, deviation, seed);
  }

  @AutoService(ModelProvider.class)
  public static final class Provider implements ModelProvider {
    private static final Option<Integer> LAYERS =
        Option.integer("gpt.layers", 4, Range.within(1, 4096), "Transformer blocks.");
    private static final Option<Integer> HEADS =
        Option.integer("gpt.heads", 4, Range.atLeast(1), "Attention heads per block.");
    private static final Option<Integer> WIDTH =
        Option.integer(
            "gpt.width",
            128,
            Range.within(1, 1 << 20),
            "Width of a token's vector, a multiple of heads.");
    private static final Option<Boolean> TIED =
        Option.flag("gpt.tied", true, "Whether input and output share one embedding.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "gpt", "GPT-2, over the tokens of the data's tokenizer.", LAYERS, HEADS, WIDTH, TIED);
    }

    @Override
    public int width(OptionValues values) {
      return values.get(WIDTH);
    }

    @Override
    public Model create(Request request) {
      return new Gpt(request.device(), config(request), request.limits());
    }

    private static GptConfig config(Request request) {
      OptionValues o = request.values();
      int vocabulary = request.dataset().tokenizer().vocabulary();
      return new GptConfig(
          vocabulary, request.context(), o.get(LAYERS), o.get(HEADS), o.get(WIDTH), o.get(TIED));
    }

    @Override
    public Map<String, Object> transformersConfig(Request request) {
      Map<String, Object> config = config(request).forTransformers();
      SpecialTokens.put(config, request.dataset().tokenizer());
      return config;
    }
  }
}
