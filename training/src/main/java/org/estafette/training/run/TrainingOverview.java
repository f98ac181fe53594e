package org.estafette.training.run;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.format.data.file.Phrases;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.rule.Tuning;
import org.estafette.training.config.section.RewardsSection;
import org.estafette.training.config.setting.DecimalText;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.model.AdapterSettings;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.Refinement;
import org.estafette.training.plan.UnusedKeys;

/** What users are told about a run when it starts. */
public final class TrainingOverview {
  private final RunParts parts;
  private final RunConfig config;
  private final Dataset dataset;
  private final StepBudget budget;
  private final ConfiguredModel model;

  TrainingOverview(RunParts parts) {
    this.parts = parts;
    this.config = parts.config();
    this.dataset = parts.dataset();
    this.budget = parts.budget();
    this.model = parts.model();
  }

  /** The settings that tuning chose and the run uses, each with its reason. */
  public List<String> choices() {
    return used(Tuning.choices(config.settings()));
  }

  /** As {@link #choices}, but only those that the user's settings have led to. */
  public List<String> mainChoices() {
    return used(Tuning.unusualChoices(config.settings()));
  }

  private List<String> used(List<Setting> choices) {
    return choices.stream()
        .filter(choice -> !UnusedKeys.isUnused(choice.key(), config))
        .map(Setting::toString)
        .toList();
  }

  /** Whether the run starts from a trained language model. */
  public boolean isFineTune() {
    return BaseSettings.isPretrained(config) && parts.plan().engine() != EngineKind.SCRIPT;
  }

  /** As {@link #facts}, but without how updates are merged if that is as in any tuned run. */
  public Map<String, String> mainFacts() {
    Map<String, String> facts = facts();
    if ((config.strategy().equals("async sgd by-cost")
            || (config.rewards().enabled() && config.strategy().equals("async sgd")))
        && config.changedIn("outer").findAny().isEmpty()
        && !config.isSet("local-steps.count")) {
      facts.remove("strategy");
      facts.put("training", optimizer());
    }
    // The route is news only if a setting has decided it.
    if (!config.isSet("exchange.route")
        && parts.plan().refusalOf(Refinement.DIRECT_ROUTE).isEmpty()) {
      facts.remove("route");
    }
    return facts;
  }

  /** What the run is made of, as text for users: one line per fact. */
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    // Somebody who fine-tunes seldom means the default data.
    boolean byDefault = isFineTune() && config.data().isText() && config.data().path().isEmpty();
    facts.put(
        "data", (byDefault ? "the JDK's Java sources, as no --data is given: " : "") + dataset);
    long size = Feed.size(config, dataset);
    if (size > 0) {
      facts.put("length", length(size));
    }
    facts.put("model", model.describe());
    model.describeBase().ifPresent(base -> facts.put("base", base));
    config.model().lora().ifPresent(lora -> facts.put("adapters", adapters(lora) + rows()));
    facts.putAll(parts.exchange().factsOfModel());
    facts.putAll(parts.engine().facts());
    // A server in a process of its own has no estimate: its parent has already printed these lines.
    parts
        .memory()
        .ifPresent(memory -> {
          facts.put("compute", parts.threads().describe());
          facts.put("memory", memory.describe());
        });
    if (isFineTune() || model.form().isPresent()) {
      facts.put("step", parts.rewards().map(rewards -> step(rewards.size())).orElseGet(this::step));
    }
    if (config.rewards().enabled()) {
      facts.put("reward", reward());
    }
    int count = config.localSteps().count();
    String steps = count + (count == 1 ? " local step" : " local steps");
    facts.put(
        "training",
        optimizer() + ", " + steps + " (" + config.localSteps().schedule().name() + ")");
    facts.putAll(parts.exchange().facts());
    return facts;
  }

  private String optimizer() {
    if (parts.plan().engine() == EngineKind.SCRIPT) {
      return "as the processes do";
    }
    return ConfiguredMethods.optimizerName(config)
        + " at rate "
        + DecimalText.plain(config.inner().rate());
  }

  private String adapters(LoraConfig lora) {
    if (!config.model().adapter().isEmpty() && !config.model().loraConfig().isEmpty()) {
      return "those of " + config.model().adapter() + ", with their rank and alpha";
    }
    boolean all = lora.targets().contains(LoraConfig.ALL);
    String targets =
        all ? "all matrices of the blocks" + ends() : String.join(", ", lora.targets());
    return Texts.format(
        "LoRA of rank %d and alpha %s on %s",
        lora.rank(), DecimalText.plain(lora.alpha()), targets);
  }

  private String ends() {
    return model
        .form()
        .map(form -> form.endsNamed(config.model().lora().orElseThrow().targets()))
        .filter(_ -> !config.model().loraConfig().isEmpty())
        .orElse(List.of())
        .stream()
        .map(matrix -> ", " + matrix.replaceFirst("\\.weight$", ""))
        .collect(Collectors.joining());
  }

  private String rows() {
    List<Integer> tokens = model.spec().adapters().orElseThrow().tokens();
    return tokens.isEmpty()
        ? ""
        : "; also the embeddings of " + AdapterSettings.names(tokens, dataset.tokenizer());
  }

  /** Packed examples make a step much larger than users of other trainers expect of a batch. */
  private String step() {
    int sequences = config.model().stepBatch();
    String step =
        Texts.format(
            "%s with a context of %,d tokens",
            Phrases.count(sequences, "sequence"), config.model().context());
    if (!(dataset instanceof ExampleDataset packed)) {
      return step;
    }
    double tokens = (double) config.tokens() / Math.max(1, budget.steps());
    boolean pairs = packed.examples().paired();
    double each =
        (pairs ? 2 : 1)
            * packed.examples().training().stream().mapToInt(Example::length).average().orElse(1);
    return Texts.format(
        "%s; on average %.1f %s of %,.0f tokens",
        step, tokens / each, pairs ? "pairs" : "examples", each);
  }

  private String step(RewardTask.Size size) {
    return Texts.format(
        "%s × %,d answers of at most %,d tokens, at temperature %s",
        Phrases.count(size.problems(), "problem"),
        size.group(),
        size.answerTokens(),
        DecimalText.plain(config.rewards().method().temperature()));
  }

  private String reward() {
    RewardsSection keys = config.rewards();
    double beta = keys.method().beta();
    return IntStream.range(0, keys.scores().size())
            .mapToObj(i -> times(keys.weights().get(i)) + keys.scores().get(i))
            .collect(Collectors.joining(" + "))
        + ", learned with GRPO"
        + (beta > 0 ? " and a KL term of weight " + DecimalText.plain(beta) : "")
        + (keys.redraws() ? "; groups that are stuck are drawn again" : "");
  }

  private static String times(double weight) {
    return weight == 1 ? "" : DecimalText.plain(weight) + " × ";
  }

  private String length(long size) {
    BigDecimal passes = BigDecimal.valueOf((double) config.tokens() / size);
    MathContext digits = new MathContext(Math.max(2, passes.precision() - passes.scale() + 1));
    String count = passes.round(digits).stripTrailingZeros().toPlainString();
    long problems = budget.steps() * config.model().stepBatch();
    String amount =
        config.rewards().enabled()
            ? Texts.format(
                "%,d answers to %,d problems", problems * config.rewards().group(), problems)
            : Texts.format(
                "%,d %s",
                config.tokens(), dataset.newBatch(1) instanceof Batch.Tokens ? "tokens" : "rows");
    return Texts.format(
        "%s %s over the data: %s in %,d steps%s",
        count,
        count.equals("1") ? "pass" : "passes",
        amount,
        budget.steps(),
        wholeRounds() + repeats(passes.doubleValue()));
  }

  /** Warns if a run of about one pass does not visit each token exactly once. */
  private String repeats(double passes) {
    if (!(dataset instanceof TokenDataset text)
        || budget.byEpochs()
        || passes < 0.5
        || passes > 2) {
      return "";
    }
    if (!text.goesInPasses()) {
      return ", in windows that are drawn at random";
    }
    return parts.feed().streams() || config.workers().count() == 1
        ? ""
        : "; a fast worker may repeat its shard before a slow one has seen all of its own";
  }

  /** Workers without a server cannot shorten their last round to meet a budget in tokens. */
  private String wholeRounds() {
    if (parts.plan().exchange() != ExchangeKind.PEERS
        || budget.byEpochs()
        || !config.localSteps().schedule().name().equals("fixed")) {
      return "";
    }
    int round = ConfiguredPeers.plan(config, 0).steps();
    long steps = Math.ceilDiv(budget.steps(), round) * (long) round;
    return steps - budget.steps() <= Math.max(1, budget.steps() / 100)
        ? ""
        : Texts.format(", but whole rounds of %,d steps make it at least %,d", round, steps);
  }
}
