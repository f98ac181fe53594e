package org.estafette.cli.train;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.kernel.ComputeThreads;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.engine.Engine;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.machine.TokenCost;
import org.estafette.training.model.ModelSpec;
import org.estafette.training.model.RunSize;
import org.estafette.training.monitor.ValidationWork;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.run.RunParts;
import org.estafette.training.validation.AnswerCost;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How long a run will take on this machine, before it has taken a step. The engine is timed on two
 * blocks like the model's, which needs neither the model's weights nor the run's memory.
 */
final class ExpectedTime {
  private static final Logger LOG = LoggerFactory.getLogger(ExpectedTime.class);

  /** For the cluster's start, the JVM's warm-up and the last checkpoint. */
  private static final double START_SECONDS = 10;

  /** A run below both this many multiply-adds and {@link #FEW_STEPS} takes less than a minute. */
  private static final double TRIFLE = 2e10;

  private static final long FEW_STEPS = 1000;

  /** Below this many multiply-adds, real steps give a figure about as soon as a trial would. */
  private static final double SLOW_STEP = 1e10;

  /** The same with rewards, where a trial tells less, since it has to guess the answers. */
  private static final double SLOW_STEP_OF_ANSWERS = 1e12;

  /** This many multiply-adds take minutes on a CPU, so a trial's seconds do not matter. */
  private static final double LONG_RUN = 5e12;

  private static final double DRY_RUN_SECONDS = 15;

  /** A run's first lines wait for the trial, which also warms up the kernels for its steps. */
  private static final double RUN_SECONDS = 8;

  private final RunParts parts;
  private final TokenCost cost;
  private final double ofToken;

  /** Null without rewards. */
  private final @Nullable AnswerCost answers;

  private ExpectedTime(RunParts parts, TokenCost cost) {
    this.parts = parts;
    this.cost = cost;
    boolean recomputes = parts.machine().orElseThrow().size().recompute();
    boolean reference = parts.plan().needsReference();
    this.answers = parts.rewards().isPresent() ? AnswerCost.of(parts) : null;
    // The run's tokens are those of its problems, and each brings its share of the answers.
    double work =
        answers == null ? 1 : answers.ofStep() * parts.budget().steps() / parts.config().tokens();
    this.ofToken = work * cost.multiplyAdds((recomputes ? 1 : 0) + (reference ? 1 : 0));
  }

  /** The line of a dry run: the time, or why it is unknown. */
  static Notice ofDryRun(RunParts parts) {
    Optional<String> obstacle = obstacle(parts);
    if (obstacle.isPresent()) {
      return Estimate.unknown(obstacle.get()).notice();
    }
    ExpectedTime time = new ExpectedTime(parts, cost(parts));
    return time.ofToken * time.tokens() < TRIFLE && parts.budget().steps() < FEW_STEPS
        ? Notice.of(Label.TIME, "less than a minute")
        : time.tried(DRY_RUN_SECONDS).notice();
  }

  /** The line of a run that is about to start, if it is worth a trial and that tells the time. */
  static Optional<Notice> ofRun(RunParts parts) {
    // A GPU's first steps come about as soon as a trial's, and tell more.
    if (obstacle(parts).isPresent() || !parts.engine().gpus(workers(parts)).isEmpty()) {
      return Optional.empty();
    }
    ExpectedTime time = new ExpectedTime(parts, cost(parts));
    boolean worth =
        time.ofToken * parts.budget().tokensPerStep()
                >= (time.answers == null ? SLOW_STEP : SLOW_STEP_OF_ANSWERS)
            && time.ofToken * parts.config().tokens() >= LONG_RUN;
    return worth
        ? Optional.of(time.tried(RUN_SECONDS)).filter(Estimate::known).map(Estimate::notice)
        : Optional.empty();
  }

  private static Optional<String> obstacle(RunParts parts) {
    if (parts.localHosts().isPresent()) {
      return Optional.of(
          "it depends on the machines and links of the " + parts.localHosts().get().noun() + "s");
    }
    if (workers(parts) == 0) {
      return Optional.of("no worker trains on this machine");
    }
    if (size(parts, "num_experts_per_tok") > 0) {
      return Optional.of("a short benchmark cannot predict the speed of a mixture of experts");
    }
    return width(parts) == 0 || TokenCost.matricesOf(parts.model().spec().base()) == 0
        ? Optional.of("a short benchmark can only predict the speed of a transformer")
        : Optional.empty();
  }

  private static int workers(RunParts parts) {
    return parts.machine().map(machine -> machine.workers().count()).orElse(0);
  }

  private static int width(RunParts parts) {
    return parts
        .model()
        .form()
        .map(ModelArchitecture::width)
        .orElseGet(() -> size(parts, "hidden_size", "n_embd"));
  }

  /** A number that the model's config.json has under one of these keys; else 0. */
  private static int size(RunParts parts, String... keys) {
    Map<String, Object> whole = parts.model().spec().transformersConfig();
    Map<?, ?> text = whole.get("text_config") instanceof Map<?, ?> inner ? inner : whole;
    return Stream.of(keys)
        .mapToInt(key -> text.get(key) instanceof Number number ? number.intValue() : 0)
        .max()
        .orElse(0);
  }

  private static TokenCost cost(RunParts parts) {
    ModelSpec spec = parts.model().spec();
    double length = parts.config().model().context();
    double counted = 1;
    if (parts.dataset() instanceof ExampleDataset packed) {
      List<Example> all = packed.examples().training();
      length = all.stream().mapToInt(Example::length).average().orElse(1);
      counted = all.stream().mapToInt(Example::counted).average().orElse(1) / length;
    }
    if (parts.rewards().isPresent()) {
      AnswerCost each = AnswerCost.of(parts);
      length = each.prompt() + each.answer();
      counted = each.answer() / (each.answer() + each.prompt() / each.group());
    }
    return new TokenCost(
        width(parts),
        width(parts) / Math.max(1, size(parts, "num_attention_heads", "n_head")),
        Math.max(1, parts.model().form().map(ModelArchitecture::layers).orElse(spec.layers())),
        TokenCost.matricesOf(spec.base()),
        spec.adapters().isPresent() ? spec.trained().parameters() : 0,
        counted * spec.vocabulary(),
        (int) Math.ceil(length));
  }

  /** The run's tokens, plus as many as take the time of its validations. */
  private double tokens() {
    long trained = parts.config().tokens();
    ValidationWork work = Validator.workOf(parts);
    return trained + work.first() + work.during(trained, workers(parts)) + work.last();
  }

  private Estimate tried(double seconds) {
    Engine engine = parts.engine();
    int workers = workers(parts);
    int gpus = engine.gpus(workers).size();
    int threads = parts.threads().each();
    RunSize size = parts.machine().orElseThrow().size();
    int atOnce = (int) ((long) parts.budget().tokensPerStep() * size.batch() / size.step());
    ProofModel model = ProofModel.like(cost, atOnce, gpus > 0, seconds);
    double speed;
    try (var _ = ComputeThreads.use(threads)) {
      speed = engine.tokensPerSecond(model) * model.cost().multiplyAdds(0);
    } catch (RuntimeException e) {
      // The run may work all the same. If it does not, its own error explains more.
      LOG.warn("the benchmark failed", e);
      return Estimate.unknown("the benchmark failed: " + e.getMessage());
    }
    if (Double.isNaN(speed)) {
      return Estimate.unknown("the benchmark's speed did not settle; the machine may be busy");
    }
    // Workers on one GPU or in one process take turns.
    double together =
        gpus > 0 || engine.site() == Engine.Site.PROCESS
            ? Math.max(1, gpus)
            : Math.clamp((double) ConfiguredThreads.processors() / threads, 1, workers);
    return new Estimate(
        true,
        "about "
            + NumberFormats.roughDuration(START_SECONDS + ofToken * tokens() / speed / together)
            + " for the whole run on this machine, from a short benchmark"
            + (answers == null
                ? "; "
                : ", if answers have " + Math.round(answers.answer()) + " tokens; ")
            + (gpus > 0
                ? "on a GPU that is only a rough guess"
                : "the run may take half or twice as long"));
  }

  private record Estimate(boolean known, String text) {
    static Estimate unknown(String why) {
      return new Estimate(false, "unknown before the first steps, because " + why);
    }

    Notice notice() {
      return Notice.of(Label.TIME, text);
    }
  }
}
