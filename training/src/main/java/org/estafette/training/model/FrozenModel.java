package org.estafette.training.model;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.format.model.AdapterConfig;
import org.estafette.format.model.BaseFormat;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notice;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ModelSection;
import org.jspecify.annotations.Nullable;

/**
 * The base model, which is frozen while adapters are trained.
 *
 * @param weights shared by all workers of a node
 * @param modules maps the names of tensors to those by which the adapter knows them
 */
public record FrozenModel(
    AdapterConfig adapter, LoraLayout layout, SharedBase weights, UnaryOperator<String> modules) {
  private static final String KEPT =
      "no effect in this run: model.lora.%s (the given adapter keeps its %s)";

  /** The targets outside the blocks, whose matrices have other names in some families. */
  private static final Set<String> ENDS = Set.of("embed_tokens", "lm_head");

  /**
   * Finds its tensors, after checking that it is the one that the run began with.
   *
   * @param model gives the tensors
   * @param listed its architecture if the built-in engine cannot compute it; else null
   * @param names maps their names to those in files
   */
  static FrozenModel read(
      RunConfig config,
      ModelSection m,
      ModelSpec model,
      @Nullable ModelArchitecture listed,
      UnaryOperator<String> names,
      Consumer<Notice> notices) {
    LoraConfig lora = m.lora().orElseThrow();
    Require.argument(
        !m.init().isEmpty(),
        "model.lora.rank=%d without a trained model (expected --model DIR, or model.init)",
        lora.rank());
    Require.argument(
        model.isLanguageModel(),
        "model.lora.rank=%d with model.kind=%s (expected a language model)",
        lora.rank(),
        m.kind().name());
    boolean transposed = model.transposed();
    UnaryOperator<String> modules =
        listed == null ? InitialModel.moduleNames(m, names) : listed.moduleNames();
    AdapterConfig adapter;
    LoraLayout layout;
    if (m.loraConfig().isEmpty()) {
      adapter =
          listed == null
              ? AdapterConfig.of(lora, model.base(), transposed, modules)
              : AdapterConfig.of(lora, listed);
      layout = new LoraLayout(lora, model.base(), transposed);
    } else {
      adapter = AdapterConfig.parse(m.loraConfig());
      layout =
          listed == null
              ? adapter.layout(model.base(), transposed, modules)
              : adapter.layout(model.base(), listed);
      adapter.checkTokens(layout, model.base());
    }
    if (m.adapter().isEmpty() || m.loraConfig().isEmpty()) {
      reportUnusedTargets(config, lora, layout, notices);
    } else {
      reportUnusedKeys(config, lora, adapter, notices);
      if (!config.hasDefault("model.lora.targets") && !means(lora, layout, model)) {
        notices.accept(Notice.caution(Texts.format(KEPT, "targets", "targets")));
      }
    }
    if (config.isSet("model.lora.tokens")
        && m.loraTokens()
            .filter(own -> !Set.copyOf(own).equals(Set.copyOf(layout.tokens())))
            .isPresent()) {
      notices.accept(
          Notice.caution(
              "no effect in this run: model.lora.tokens (a trained adapter keeps its"
                  + " trainable tokens)"));
    }
    BaseWeights files = InitialModel.frozen(m, model.base(), names, Set.copyOf(layout.inFull()));
    return new FrozenModel(adapter, layout, new SharedBase(files, m.base(), notices), modules);
  }

  /** The same layout, from the configuration alone; empty if the run has no adapters. */
  public static Optional<LoraLayout> adapters(RunConfig config, Model model) {
    ModelSection m = config.model();
    boolean transposed = model instanceof Gpt;
    if (m.lora().isEmpty() || m.loraConfig().isEmpty()) {
      return m.lora().map(lora -> new LoraLayout(lora, model.layout(), transposed));
    }
    AdapterConfig adapter = AdapterConfig.parse(m.loraConfig());
    UnaryOperator<String> modules =
        Optional.of(BaseSettings.architecture(config))
            .filter(text -> !text.isEmpty())
            .map(ModelArchitecture::parse)
            .filter(ModelArchitecture::isNested)
            .map(ModelArchitecture::moduleNames)
            .orElse(adapter.moduleNames());
    return Optional.of(adapter.layout(model.layout(), transposed, modules));
  }

  private static void reportUnusedTargets(
      RunConfig config, LoraConfig lora, LoraLayout layout, Consumer<Notice> notices) {
    List<String> unused =
        lora.targets().stream()
            .filter(t -> !t.equals(LoraConfig.ALL))
            .filter(t -> config.model().loraConfig().isEmpty() || !ENDS.contains(t))
            .filter(t -> layout.lowRank().stream().noneMatch(l -> l.matrix().contains(t)))
            .toList();
    // The default has names for each family.
    if (!unused.isEmpty() && !config.hasDefault("model.lora.targets")) {
      notices.accept(
          Notice.caution(
              "model.lora.targets: no matrix in the model's blocks is named "
                  + String.join(" or ", unused)));
    }
  }

  private static void reportUnusedKeys(
      RunConfig config, LoraConfig lora, AdapterConfig adapter, Consumer<Notice> notices) {
    if (lora.rank() != adapter.rank()) {
      notices.accept(
          Notice.caution(Texts.format(KEPT, "rank=" + lora.rank(), "rank of " + adapter.rank())));
    }
    if (lora.alpha() != adapter.alpha() && !config.hasDefault("model.lora.alpha")) {
      notices.accept(Notice.caution(Texts.format(KEPT, "alpha", "alpha of " + adapter.alpha())));
    }
  }

  /** Whether the targets name just the matrices that an adapter has. */
  private static boolean means(LoraConfig lora, LoraLayout layout, ModelSpec model) {
    Set<String> adapted =
        layout.lowRank().stream().map(LowRank::matrix).collect(Collectors.toSet());
    long ends = lora.targets().stream().filter(ENDS::contains).count();
    List<String> named =
        model.base().hidden().stream()
            .map(HiddenWeights::tensor)
            .filter(t -> t.shape().size() == 2 && lora.targets(t.name()))
            .map(TensorSpec::name)
            .toList();
    return adapted.containsAll(named) && adapted.size() == named.size() + ends;
  }

  /** The files that describe the adapter and its base model in a checkpoint. */
  Map<String, byte[]> files(ModelSection m) {
    // Without model.lora.config, model.adapter is frozen, and the trained one lies on top of it.
    boolean stacked = !m.adapter().isEmpty() && m.loraConfig().isEmpty();
    byte[] config = adapter.content(Path.of(stacked ? m.adapter() : m.init()));
    Map<String, byte[]> files = new TreeMap<>(Map.of(AdapterConfig.NAME, config));
    if (!stacked && !m.digest().isEmpty()) {
      files.put(FileDigests.NAME, m.digest().getBytes(StandardCharsets.UTF_8));
    }
    weights.format().ifPresent(format -> files.put(BaseFormat.NAME, BaseFormat.content(format)));
    return files;
  }
}
