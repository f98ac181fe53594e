package org.estafette.training.model;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.model.AdapterConfig;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.PretrainedProvider;
import org.estafette.format.model.UntrainedTokens;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;

/**
 * Settles what a new run's adapter trains outside the blocks: the rows of tokens, the token table
 * and the output matrix. Such an adapter is recorded in {@code model.lora.config}, which nodes and
 * resumed runs follow.
 */
public final class AdapterSettings {
  static final String CONFIG_WITHOUT_ADAPTER =
      "model.lora.config without model.adapter (expected --model with an adapter, which sets both)";

  private static final String TOKENS = "model.lora.tokens";
  private static final String CONFIG = "model.lora.config";

  /** The most tokens that a line of output names. */
  private static final int NAMED = 8;

  private final RunConfig config;
  private final ModelSection keys;
  private final Dataset data;
  private final ModelArchitecture form;
  private final Consumer<Notice> notices;
  private Settings settings = Settings.NONE;

  private AdapterSettings(RunConfig config, Dataset data, Consumer<Notice> notices) {
    this.config = config;
    this.keys = config.model();
    this.data = data;
    this.form = ModelArchitecture.parse(BaseSettings.architecture(config));
    this.notices = notices;
  }

  /** No settings without adapters. Refuses a {@code model.lora.tokens} that cannot be followed. */
  public static Settings of(RunConfig config, Dataset data, Consumer<Notice> notices) {
    ModelSection keys = config.model();
    if (keys.lora().isEmpty() || keys.init().isEmpty()) {
      return Settings.NONE;
    }
    if (!keys.kind().name().equals(PretrainedProvider.KIND)) {
      if (!keys.loraTokens().orElse(List.of()).isEmpty()) {
        throw new ConfigException(
            TOKENS + " with model.kind = " + keys.kind().name() + " (expected --model MODEL)");
      }
      return Settings.NONE;
    }
    AdapterSettings adapter = new AdapterSettings(config, data, notices);
    if (keys.adapter().isEmpty()) {
      adapter.settleNew(keys.lora().orElseThrow());
    } else if (!keys.loraConfig().isEmpty()) {
      adapter.checkGiven();
    }
    return adapter.settings;
  }

  private void settleNew(LoraConfig lora) {
    List<String> ends = form.endsNamed(lora.targets());
    List<Integer> tokens = keys.loraTokens().orElse(List.of());
    check(tokens, ends);
    boolean automatic = keys.loraTokens().isEmpty();
    if (automatic && ends.isEmpty()) {
      tokens = untrained();
      if (!tokens.isEmpty()) {
        notices.accept(
            Notice.of(
                Label.TOKENS,
                "the base model has never learned "
                    + names(tokens, data.tokenizer())
                    + ", so the run also trains the embeddings of such tokens"));
      }
    } else if (!ends.contains(form.head()) && (automatic || !config.isSet(TOKENS))) {
      caution(
          tokens,
          ends.isEmpty() ? "set " + TOKENS + " = auto" : "add lm_head to model.lora.targets");
    }
    put(
        TOKENS,
        tokens.stream().map(String::valueOf).collect(Collectors.joining(", ")),
        "the tokens whose embeddings are trained, by default those that the base has"
            + " never learned");
    // peft adapts the token table or the output matrix without changing the other.
    ModelArchitecture adapted = ends.isEmpty() ? form : form.untied();
    if (!adapted.layout().equals(form.layout())) {
      put(
          "model.pretrained.config",
          adapted.text(),
          "an adapter on embed_tokens or lm_head unties their weights");
    }
    boolean plain = tokens.isEmpty() && ends.isEmpty();
    String text = plain ? "" : AdapterConfig.of(lora, adapted, modules(), tokens).text();
    if (config.isSet(CONFIG) && !keys.loraConfig().isEmpty() && !keys.loraConfig().equals(text)) {
      throw new ConfigException(CONFIG_WITHOUT_ADAPTER);
    }
    put(CONFIG, text, "says what the adapter trains outside the blocks");
  }

  private void check(List<Integer> tokens, List<String> ends) {
    if (tokens.stream().anyMatch(token -> token >= form.vocabulary())) {
      throw new ConfigException(
          TOKENS + " = " + tokens + " (expected numbers below " + form.vocabulary() + ")");
    }
    if (!tokens.isEmpty() && !ends.isEmpty()) {
      throw ConfigException.formatted(
          "%s with an adapter on %s (expected one of the two, since PEFT cannot load both)",
          TOKENS, ends.getFirst());
    }
  }

  /** A given adapter keeps its tensors, so it cannot get rows that it lacks. */
  private void checkGiven() {
    AdapterConfig given = AdapterConfig.parse(keys.loraConfig());
    LoraLayout layout = given.layout(form.layout(), form, modules());
    Set<String> changed = new HashSet<>(layout.inFull());
    layout.lowRank().forEach(adapter -> changed.add(adapter.matrix()));
    if (!changed.contains(form.head()) && !changed.contains(form.table())) {
      String remedy =
          "merge the given adapter with `checkpoint export`, and train a new one on that";
      String problem = untrainedBeside(layout.tokens());
      if (problem != null && !config.isSet(TOKENS)) {
        throw new ConfigException(
            problem + "; " + remedy + ", or accept this with --set " + TOKENS + "=");
      }
    }
  }

  private UnaryOperator<String> modules() {
    return form.whyNotBuiltIn().isPresent()
        ? form.moduleNames()
        : InitialModel.moduleNames(keys, form.savedNames());
  }

  private void caution(List<Integer> trained, String remedy) {
    String problem = untrainedBeside(trained);
    if (problem != null) {
      notices.accept(Notice.caution(problem + "; " + remedy));
    }
  }

  /** A sentence on the tokens that stay untrained if the run trains these; null if none does. */
  private @Nullable String untrainedBeside(List<Integer> trained) {
    List<Integer> left = untrained().stream().filter(token -> !trained.contains(token)).toList();
    return left.isEmpty()
        ? null
        : "the base model has never learned "
            + names(left, data.tokenizer())
            + " and this run does not train the embeddings of such tokens, so answers"
            + " may break off or never end";
  }

  /**
   * The tokens of the answers, and the added tokens of the prompts, that the base has never
   * learned. Preferences are left out: both answers end alike, so they cannot teach a model to
   * stop.
   */
  private List<Integer> untrained() {
    if (!(data instanceof ExampleDataset chats) || chats.examples().paired()) {
      return List.of();
    }
    BitSet added = new BitSet();
    TokenizerFolder.addedTokens(data.tokenizer()).values().forEach(added::set);
    Set<Integer> read = new HashSet<>();
    Set<Integer> written = new HashSet<>();
    for (Example example : chats.examples().training()) {
      for (int i = 0; i < example.length(); i++) {
        int token = example.token(i);
        if ((added.get(token) || example.counts(i)) && i < example.length() - 1) {
          read.add(token);
        }
        if (example.counts(i)) {
          written.add(token);
        }
      }
    }
    BaseWeights base = InitialModel.frozen(keys, form.layout(), form.savedNames(), Set.of());
    return Uncheck.get(() -> UntrainedTokens.among(form, base.asStored(), read, written));
  }

  /**
   * Tokens for a line of output: added ones as they are spelled, others in quotes, and parts of
   * characters by their numbers.
   */
  public static String names(List<Integer> tokens, Tokenizer tokenizer) {
    Map<Integer, String> texts = new HashMap<>();
    TokenizerFolder.addedTokens(tokenizer).forEach((text, token) -> texts.put(token, text));
    return tokens.stream()
            .limit(NAMED)
            .map(token -> VisibleText.of(texts.getOrDefault(token, name(token, tokenizer))))
            .collect(Collectors.joining(", "))
        + (tokens.size() > NAMED ? " and " + (tokens.size() - NAMED) + " more" : "");
  }

  private static String name(int token, Tokenizer tokenizer) {
    String text = token < tokenizer.vocabulary() ? tokenizer.decode(token) : "";
    return text.isEmpty() || text.contains("\uFFFD") ? "token " + token : '"' + text + '"';
  }

  private void put(String key, String value, String reason) {
    if (!config.text(key).equals(value)) {
      settings = settings.withDerived(key, value, reason);
    }
  }
}
