package org.estafette.algorithm.loss;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.algorithm.model.ModelWorkspace;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Direct preference optimization (Rafailov et al., 2023). With ℓ the sum of the log-probabilities
 * of an answer's counted tokens, the loss is the mean over the pairs of
 *
 * <pre>−log σ(reward(chosen) − reward(rejected)),  reward = β·(ℓ − ℓ of the reference model)</pre>
 *
 * <p>The model reads one answer at a time. That gives ℓ with its gradient, and a pair's gradient is
 * a multiple of the difference of the two, so no forward pass is needed to find that multiple.
 */
public final class Dpo extends LossModel {
  public static final String NAME = "dpo";

  private final Device device;
  private final double beta;
  private final ReferenceModel reference;
  private final AnswerCursor answers;
  private final boolean trained;

  /** The reference's parameters if they are read in place; null if they are swapped in. */
  private final @Nullable DeviceVector referenceInPlace;

  private final ModelWorkspace<Buffers> workspace;

  /** The reference model's ℓ of each answer of the batch: chosen, rejected, chosen, … */
  private double[] references = new double[0];

  /**
   * @param sum the gradient of the pairs so far
   * @param chosen the gradient of a chosen answer, until the rejected one gives its weight
   */
  private record Buffers(DeviceVector sum, DeviceVector chosen, DeviceVector activations) {}

  private Dpo(
      Model model,
      Device device,
      double beta,
      ReferenceModel reference,
      int context,
      boolean trained) {
    super(model);
    Require.argument(
        model.readsExamples() && model.acceptsSmallerBatches(),
        "the model cannot read one answer at a time (expected a built-in language model, or one"
            + " that readsExamples and acceptsSmallerBatches)");
    this.device = device;
    this.beta = beta;
    this.reference = reference;
    this.answers = new AnswerCursor(context);
    this.trained = trained;
    DeviceVector onHost = new DeviceVector(reference.parameters().address(), layout().length());
    this.referenceInPlace = !trained && device.onHost(onHost) != null ? onHost : null;
    this.workspace =
        new ModelWorkspace<>(
            device,
            (trained ? "two gradients for DPO, and " : "") + model.memory().purpose(),
            SliceAllocator.elements(this::slice),
            memory -> {
              Buffers buffers = slice(new SliceAllocator(memory));
              if (buffers.activations.length() > 0) {
                model.memory().workIn(buffers.activations);
              }
              return buffers;
            });
  }

  private Buffers slice(SliceAllocator allocator) {
    long n = layout().length();
    DeviceVector activations = allocator.next(model().memory().elements());
    return new Buffers(
        allocator.next(referenceInPlace == null ? n : 0),
        allocator.next(trained ? n : 0),
        activations);
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Buffers buffers = workspace.get();
    int pairs = findReferences(batch, parameters);
    device.fill(buffers.sum, 0);
    double loss = 0;
    answers.begin(batch);
    for (int pair = 0; pair < pairs; pair++) {
      // The model's loss and gradient are those of −ℓ, divided by the counted tokens.
      Batch chosen = answers.next();
      int chosenTokens = chosen.counted();
      double ofChosen = -chosenTokens * model().lossAndGradient(chosen, parameters, gradient);
      device.copy(gradient, buffers.chosen);
      Batch rejected = answers.next();
      int rejectedTokens = rejected.counted();
      double ofRejected = -rejectedTokens * model().lossAndGradient(rejected, parameters, gradient);
      double margin = margin(pair, ofChosen, ofRejected);
      loss += negativeLogSigmoid(margin);
      double weight = beta / (1 + Math.exp(margin)) / pairs;
      device.axpy((float) (weight * chosenTokens), buffers.chosen, buffers.sum);
      device.axpy((float) (-weight * rejectedTokens), gradient, buffers.sum);
    }
    device.copy(buffers.sum, gradient);
    return loss / Math.max(1, pairs);
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    return score(batch, parameters).loss();
  }

  /** The accuracy is the share of pairs in which the chosen answer has the higher reward. */
  @Override
  public Score score(Batch batch, DeviceVector parameters) {
    int pairs = findReferences(batch, parameters);
    double loss = 0;
    double ahead = 0;
    answers.begin(batch);
    for (int pair = 0; pair < pairs; pair++) {
      double ofChosen = logProbability(answers.next(), parameters);
      double margin = margin(pair, ofChosen, logProbability(answers.next(), parameters));
      loss += negativeLogSigmoid(margin);
      ahead += margin > 0 ? 1 : 0;
    }
    return new Score(loss / Math.max(1, pairs), ahead / Math.max(1, pairs));
  }

  @Override
  public int terms(Batch batch) {
    return pairs(batch);
  }

  /** The pairs of a batch of preferences. */
  public static int pairs(Batch batch) {
    return AnswerCursor.answers(batch) / 2;
  }

  @Override
  public ModelMemory memory() {
    return workspace;
  }

  @Override
  public void close() {
    workspace.close();
    super.close();
  }

  /**
   * Fills {@link #references}. For answers that are new, the reference's parameters briefly take
   * the place of the trained ones: a model slices each vector that it is handed anew, which would
   * allocate in every step. Validation on the CPU must not write to its parameters, and may
   * allocate.
   *
   * @return the number of pairs
   */
  private int findReferences(Batch batch, DeviceVector parameters) {
    DeviceVector aside = workspace.get().sum;
    if (references.length < batch.tokens()) {
      references = new double[batch.tokens()];
    }
    int count = answers.begin(batch);
    boolean replaced = false;
    try {
      for (int i = 0; i < count; i++) {
        Batch answer = answers.next();
        long key = answers.key();
        references[i] = reference.known(key);
        if (Double.isNaN(references[i])) {
          if (!replaced && referenceInPlace == null) {
            device.copy(parameters, aside);
            replaced = true;
            device.upload(reference.parameters(), parameters);
          }
          references[i] =
              logProbability(answer, referenceInPlace == null ? parameters : referenceInPlace);
          reference.remember(key, references[i]);
        }
      }
    } finally {
      if (replaced) {
        device.copy(aside, parameters);
      }
    }
    return count / 2;
  }

  private double logProbability(Batch answer, DeviceVector parameters) {
    return -answer.counted() * model().loss(answer, parameters);
  }

  /** By how much the chosen answer's reward is higher. */
  private double margin(int pair, double ofChosen, double ofRejected) {
    return beta * ((ofChosen - references[2 * pair]) - (ofRejected - references[2 * pair + 1]));
  }

  /** −log σ(x), without overflow. */
  private static double negativeLogSigmoid(double x) {
    return Math.max(-x, 0) + Math.log1p(Math.exp(-Math.abs(x)));
  }

  @AutoService(LossProvider.class)
  public static final class Provider implements LossProvider {
    public static final Option<Double> BETA =
        Option.number(
            "beta", 0.1, Range.above(0), "Higher values keep the model closer to where it began.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          NAME, "Direct preference optimization, on chosen and rejected answers.", BETA);
    }

    @Override
    public boolean comparesPairs() {
      return true;
    }

    /** The ratio of TRL's defaults, 1e-6 and 2e-5. */
    @Override
    public double shareOfRate() {
      return 0.05;
    }

    @Override
    public Loss create(Request request) {
      double beta = request.options().get(BETA);
      int context = ((Batch.Tokens) request.dataset().newBatch(1)).length();
      ReferenceModel reference =
          new ReferenceModel(request.initialParameters().get(), ReferenceModel.ANSWERS);
      return new Shared(beta, reference, context);
    }
  }

  /** What the trainers and the validator of a node share. */
  private record Shared(double beta, ReferenceModel reference, int context) implements Loss {
    @Override
    public Model applyTo(Model model, Device device) {
      return new Dpo(model, device, beta, reference, context, true);
    }

    @Override
    public Model applyForValidation(Model model, Device device) {
      return new Dpo(model, device, beta, reference, context, false);
    }
  }
}
