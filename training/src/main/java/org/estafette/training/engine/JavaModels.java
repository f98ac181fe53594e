package org.estafette.training.engine;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.reward.DecoderPolicy;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.model.ChatSettings;
import org.estafette.training.model.ConfiguredModel.Weights;
import org.estafette.training.model.RunSize;

/** Makes the instances of one model, with the run's loss, that the built-in engine computes. */
public final class JavaModels implements AutoCloseable {
  /** Makes the model without a loss. */
  @FunctionalInterface
  public interface Maker {
    /** A new instance, which allocates nothing on the device yet. */
    Model create(Device on, TextLimits limits, Weights weights);
  }

  private final Engine.Setup setup;
  private final Maker maker;
  private final ConfiguredLoss loss;

  /** Shared with the {@linkplain #ofPart parts}. */
  private final AtomicBoolean recompute;

  JavaModels(Engine.Setup setup) {
    this(
        setup,
        setup.model()::create,
        new ConfiguredLoss(
            setup.plan(),
            setup.feed().dataset(),
            setup.model()::initialParameters,
            setup.notices()),
        new AtomicBoolean(setup.size().recompute()));
  }

  private JavaModels(
      Engine.Setup setup, Maker maker, ConfiguredLoss loss, AtomicBoolean recompute) {
    this.setup = setup;
    this.maker = maker;
    this.loss = loss;
    this.recompute = recompute;
  }

  /**
   * The same for a part of the model, with a loss of its own.
   *
   * @param initial reads the part's initial parameters, for a loss that compares with them
   */
  public JavaModels ofPart(Maker part, Supplier<Float32Vector> initial) {
    return new JavaModels(
        setup,
        part,
        new ConfiguredLoss(setup.plan(), setup.feed().dataset(), initial, _ -> {}),
        recompute);
  }

  /** Has a worker's trainer of such a model learn from the rewards of its own answers. */
  void learnFrom(RewardTask task, DeviceTrainer trainer, Device on, int worker) {
    Decoder decoder = FrozenModels.decoder(trainer.model()).orElseThrow();
    DecoderPolicy policy = new DecoderPolicy(on, decoder, task.method(), loss::reference);
    int atOnce = setup.size().answersAtOnce(task.size().group());
    Generator generator = new Generator(decoder, trainer.parameters());
    trainer.trainOn(task.steps(worker, generator.inBatchesOf(atOnce)).map(policy::lossOf));
  }

  /** A new model for gradients on the data's own targets. */
  Model create(Device on) {
    return loss.applyTo(maker.create(on, limitsOfTraining(), Weights.LOADED), on);
  }

  /** The same only to look at. */
  Model inspect() {
    Device device = setup.devices().of(0);
    return loss.applyTo(maker.create(device, limitsOfTraining(), Weights.INSPECTED), device);
  }

  /** A new model for validation, which needs no gradient. */
  Model createValidated(Device on) {
    return validated(on, setup.streamsBase() ? Weights.STREAMED : Weights.LOADED);
  }

  /** The same only to look at. */
  public Model inspectValidated() {
    return validated(setup.devices().of(0), Weights.INSPECTED);
  }

  private Model validated(Device on, Weights weights) {
    return loss.applyForValidation(maker.create(on, limitsOfValidation(), weights), on);
  }

  /**
   * A language model then keeps the activations of one block only. It has the whole context,
   * because it also writes samples, and more if its answers are scored.
   */
  TextLimits limitsOfValidation() {
    int context = setup.size().context();
    RunConfig config = setup.plan().config();
    EvaluationSection keys = config.output().evaluation();
    // A node is not told of the coordinator's reward function, but of its limit.
    boolean scored = !keys.judge().isEmpty() || keys.answerTokens() > 0;
    return setup.model().spec().isLanguageModel()
        ? limits(scored ? ChatSettings.answerContext(config, context) : context, true)
            .withoutGradients()
        : limits(context, recompute.get());
  }

  /** Padding needs no activations, but a user's model or loss may rely on the whole context. */
  private TextLimits limitsOfTraining() {
    int context = setup.size().context();
    boolean ours = setup.model().form().isPresent() && loss.keepsExamples();
    int length = ours ? setup.feed().filledLength(context) : context;
    return setup
        .rewards()
        .map(task -> limitsOfGroups(task.size(), length))
        .orElseGet(() -> limits(length, recompute.get()));
  }

  /**
   * A pass has rows for the groups that are computed at once, unless the device prefers fewer. It
   * then has one sequence at least, which takes up to twice the longest text, so that a long prompt
   * is not read again for each answer.
   *
   * @param examples tokens of the data's longest example
   */
  private TextLimits limitsOfGroups(RewardTask.Size size, int examples) {
    long group = size.tokens() + (size.group() - 1L) * size.answerTokens();
    long most = Math.min(2L * size.tokens(), setup.model().form().orElseThrow().positions());
    int length = (int) Math.max(examples, Math.min(group, most));
    int answers = size.problems() * size.group();
    int atOnce = Math.clamp(Math.ceilDiv(setup.size().batch() * group, length), 1, answers);
    return new TextLimits(answers, atOnce, length, recompute.get());
  }

  /** The elements of the keys and values with which a worker samples its answers. */
  long cacheElements() {
    if (setup.rewards().isEmpty()) {
      return 0;
    }
    RewardTask.Size size = setup.rewards().get().size();
    try (Model probe = inspect()) {
      return Generator.cacheElements(
          probe, setup.size().answersAtOnce(size.group()), size.tokens());
    }
  }

  private TextLimits limits(int length, boolean recomputing) {
    RunSize size = setup.size();
    return new TextLimits(size.step(), size.batch(), length, recomputing);
  }

  /**
   * Has all models from now on recompute their activations.
   *
   * @return false if they do so already, cannot, or must not
   */
  boolean beginRecomputing() {
    boolean begins =
        setup.model().spec().isLanguageModel()
            && setup.plan().config().model().recompute().isEmpty()
            && recompute.compareAndSet(false, true);
    if (begins) {
      String text = "is short: activations are recomputed in the backward pass (model.recompute)";
      setup.notices().accept(Notice.of(Label.MEMORY, text));
    }
    return begins;
  }

  /** What their loss keeps for all of them. */
  public Footprint lossFootprint() {
    return loss.footprint();
  }

  /** The loss for the first lines of a run; empty for the usual one. */
  Optional<String> describeLoss() {
    return loss.describe();
  }

  @Override
  public void close() {
    loss.close();
  }
}
