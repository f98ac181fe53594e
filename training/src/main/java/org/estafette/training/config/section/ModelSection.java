package org.estafette.training.config.section;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.model.ProcessModel;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.kernel.WeightFormat;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.model}.
 *
 * @param batch samples that are processed together
 * @param accumulate batches per local step
 * @param context maximum sequence length in tokens, for language models
 * @param init file or folder with the initial parameters; empty if they are drawn from the seed
 * @param recompute whether to compute activations again for the gradient; empty to decide by the
 *     memory
 * @param lora the adapters that are trained in place of the model; empty if it is trained itself
 * @param adapter folder of an adapter for {@code init} to start from; empty for none
 * @param loraConfig the configuration of that adapter if it is trained on, or of a new one that
 *     reaches outside the blocks; else empty
 * @param loraTokens whose rows a new adapter trains; empty to find them in the data
 * @param digest of the files of {@code init} and of the tokenizer; empty if none was recorded
 * @param base the format of the frozen weights below adapters; empty for that of their files
 */
public record ModelSection(
    MethodChoice kind,
    int batch,
    int accumulate,
    int context,
    String init,
    Optional<Boolean> recompute,
    Optional<LoraConfig> lora,
    String adapter,
    String loraConfig,
    Optional<List<Integer>> loraTokens,
    String digest,
    Optional<WeightFormat> base) {
  public static final Option<Integer> BATCH =
      Option.integer("model.batch", 8, Range.atLeast(1), "Sequences or rows per local step.")
          .in(Scope.ADJUSTABLE);
  public static final Option<Integer> ACCUMULATE =
      Option.integer(
              "model.accumulate",
              1,
              Range.atLeast(1),
              "Batches whose gradients make up one local step. Unless you set it, a long run from"
                  + " scratch raises it if its batch is far too small.")
          .in(Scope.ADJUSTABLE);
  public static final Option<Integer> CONTEXT =
      Option.integer(
          "model.context", 128, Range.within(1, 1 << 24), "Tokens that a text model sees at once.");
  private static final Option<String> INIT =
      Option.text(
              "model.init",
              "",
              "Initial parameters: a safetensors file, a model folder or org/name[@revision]."
                  + " Empty: random.")
          .in(Scope.FILE);
  private static final Option<String> ADAPTER =
      Option.text(
              "model.adapter",
              "",
              "Folder or name of a PEFT adapter for model.init: trained on if lora.rank is set,"
                  + " else merged first.")
          .in(Scope.FILE);
  private static final Option<String> DIGEST =
      Option.text(
          "model.digest",
          "",
          "SHA-256 of the files of model.init and data.tokenizer; a run records it, and refuses"
              + " other files.");
  private static final Option<Optional<Boolean>> RECOMPUTE =
      Option.flag(
              "model.recompute",
              false,
              "Recompute a text model's activations: a third more time, much less memory. \"auto\":"
                  + " if they would not fit.")
          .or("auto")
          .in(Scope.ADJUSTABLE);

  /** The key {@code model.base}, whose values the command line takes too. */
  public static final Option<Optional<WeightFormat>> BASE =
      Option.choice(
              "model.base",
              "auto",
              List.of("auto", "float32", "bfloat16", "float16", "q8_0", "q4_0"),
              "Format of the frozen model below adapters: float32, bfloat16, float16, q8_0 or q4_0."
                  + " \"auto\": as stored, or smaller if memory is short.")
          .map(name ->
              Arrays.stream(WeightFormat.values())
                  .filter(format -> format.toString().equals(name))
                  .findFirst())
          .in(Scope.ADJUSTABLE);

  public static final Option<Boolean> FINE_TUNING =
      Option.flag(
          "model.fine-tuning",
          false,
          "Have tuning choose for a short run from a trained model (docs/tuning.md). --lora sets"
              + " it, and so does --model with chats.");
  public static final Option<Integer> LORA_RANK =
      Option.integer("model.lora.rank", 0, Range.within(0, 1 << 16), "0 trains the model itself.");
  private static final Option<Double> LORA_ALPHA =
      Option.number("model.lora.alpha", 16, Range.above(0), "Adapters are scaled by alpha / rank.");
  private static final Option<String> LORA_TARGETS =
      Option.text(
          "model.lora.targets",
          "q_proj, v_proj, c_attn",
          "Substrings of the names of the blocks' matrices to adapt, or \"all\"; also lm_head and"
              + " embed_tokens.");
  private static final Option<String> LORA_TOKENS =
      Option.text(
          "model.lora.tokens",
          "",
          "Numbers of the tokens whose rows are trained too. \"auto\", as with --lora: the tokens"
              + " of the chat template and the answers that the model has never learned.");
  private static final Option<String> LORA_CONFIG =
      Option.text(
          "model.lora.config",
          "",
          "The adapter_config.json of model.adapter, or of an adapter beyond the blocks, which a"
              + " run records; it replaces the keys above.");

  public static final Keys KEYS =
      new Keys()
          .section("model", "What is trained.")
          .method(MethodKind.MODEL, "gpt", "")
          .add(BATCH, ACCUMULATE, CONTEXT, INIT, ADAPTER, DIGEST, BASE, RECOMPUTE, FINE_TUNING)
          .section(
              "model.lora", "Train, exchange and save only low-rank adapters on top of model.init.")
          .add(LORA_RANK, LORA_ALPHA, LORA_TARGETS, LORA_TOKENS, LORA_CONFIG);

  public static ModelSection read(SectionReader v, StrategyKind strategy) {
    v.get(FINE_TUNING); // Checked also without tuning, which alone reads it.
    int most = Integer.MAX_VALUE / v.get(BATCH);
    if (v.get(ACCUMULATE) > most) {
      throw v.invalid(ACCUMULATE, "at most " + most + ", or a smaller model.batch");
    }
    return new ModelSection(
        MethodKind.MODEL.choose(v, strategy),
        v.get(BATCH),
        v.get(ACCUMULATE),
        v.get(CONTEXT),
        v.get(INIT),
        v.get(RECOMPUTE),
        lora(v),
        v.get(ADAPTER),
        v.get(LORA_CONFIG),
        loraTokens(v),
        v.get(DIGEST),
        v.get(BASE));
  }

  private static Optional<LoraConfig> lora(SectionReader v) {
    int rank = v.get(LORA_RANK);
    double alpha = v.get(LORA_ALPHA);
    List<String> targets =
        Arrays.stream(v.get(LORA_TARGETS).split(","))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList();
    if (targets.isEmpty()) {
      throw v.invalid(LORA_TARGETS, "names of matrices, for example q_proj, v_proj");
    }
    return rank == 0 ? Optional.empty() : Optional.of(new LoraConfig(rank, alpha, targets));
  }

  private static Optional<List<Integer>> loraTokens(SectionReader v) {
    String given = v.get(LORA_TOKENS).strip();
    if (given.equals("auto")) {
      return Optional.empty();
    }
    List<String> numbers = given.isEmpty() ? List.of() : List.of(given.split("\\s*,\\s*", -1));
    if (!numbers.stream().allMatch(number -> number.matches("[0-9]{1,9}"))) {
      throw v.invalid(LORA_TOKENS, "auto, nothing, or numbers of tokens, for example \"1, 2\"");
    }
    return Optional.of(numbers.stream().map(Integer::valueOf).distinct().sorted().toList());
  }

  /** Samples of a local step. */
  public int stepBatch() {
    return Math.multiplyExact(batch, accumulate);
  }

  /** Whether only the user's processes can compute the model. */
  public boolean external() {
    return kind.name().equals(ProcessModel.KIND);
  }
}
