package org.estafette.methods.loss;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.Loss;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.loss.LossProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.model.Classifier;
import org.estafette.algorithm.model.Logits;
import org.estafette.algorithm.model.ModelMemory;
import org.estafette.algorithm.model.ModelWorkspace;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.jspecify.annotations.Nullable;

/**
 * FedBR (Guo, Tang and Lin, 2023) keeps local steps from fitting the bias of a worker's own data.
 * All workers share some pseudo-samples, each the mean of several rows. For every row x of a batch,
 * x̃ is the mean of a random pseudo-sample and a random row (x_j, y_j) of the batch. The loss is
 *
 * <pre>
 * CE(x, y) + λ·CE(x̃, q) + μ·ℓ,   q = (uniform + onehot(y_j))/2
 * ℓ = −log(e^(τ₁·cos(Pφ(x̃), Pφ₀(x̃))) / (that + e^(τ₂·cos(Pφ(x̃), Pφ(x)))))
 * </pre>
 *
 * <p>φ gives the features, and φ₀ those at the start of the round. Before each step, the {@link
 * Projector} P takes one that raises ℓ. P is the worker's own, and is not among the parameters.
 *
 * <p>The classifier's term costs a forward and a backward pass. The contrastive term costs three
 * forward passes and a copy of the parameters, and cannot change {@code logistic}. In rounds of 20
 * steps on generated data, it brought no gain alone. With μ = 0, its cost is saved.
 *
 * <p>Unlike in the paper, a projector is neither averaged nor saved, and pseudo-samples are not
 * sent: each node computes them from all the data that it has.
 */
public final class FedBr extends LossModel {
  /**
   * @param lambda weight of the classifier's term
   * @param mu weight of the contrastive term
   * @param tauPositive τ₁
   * @param tauNegative τ₂
   * @param pseudoSamples their number
   * @param averaged rows of which each is the mean
   * @param projectorWidth of both of P's layers
   * @param projectorRate P's learning rate
   */
  public record Options(
      double lambda,
      double mu,
      double tauPositive,
      double tauNegative,
      int pseudoSamples,
      int averaged,
      int projectorWidth,
      double projectorRate) {
    /** The weights and the number of pseudo-samples are those of the authors' code. */
    public static final Options DEFAULT = new Options(1, 0.5, 2, 2, 32, 10, 64, 0.01);
  }

  private final Classifier classifier;
  private final Device device;
  private final Options options;
  private final Dataset data;
  private final long key;
  private final ModelWorkspace<Buffers> workspace;
  private final RealRows real = new RealRows();
  private final MixedRows blended = new MixedRows();
  private final Classifier.Reader collector = this::collect;

  /** Made for the first step: a model that is only inspected needs none. */
  private @Nullable Scratch scratch;

  private long batchKey;
  private boolean roundBegun;
  private boolean projectorDue;

  /** The row of {@link Scratch#features} at which the pass under way begins. */
  private int firstRow;

  private record Buffers(
      DeviceVector activations,
      DeviceVector start,
      DeviceVector part,
      Projector.Memory projector) {}

  private final class Scratch {
    final Batch.Rows pseudo = pseudoSamples();
    final int rows = classifier.maxRows();
    final int width = classifier.featureWidth();
    final float[] logits = new float[rows * classifier.classes()];
    final float[] part = new float[rows * width];

    /** φ(x̃), φ₀(x̃) and φ(x); later, the gradient with respect to them. */
    final float[] features = new float[3 * rows * width];

    final Projector projector =
        new Projector(device, options, workspace.get().projector, rows, width, key);

    /** The rows x̃, with the labels y_j. */
    Batch.Rows mixed = Batch.Rows.of(rows, pseudo.width());
  }

  private FedBr(Classifier model, Device device, Options options, Dataset data, long key) {
    super(model);
    this.classifier = model;
    this.device = device;
    this.options = options;
    this.data = data;
    this.key = key;
    this.workspace =
        new ModelWorkspace<>(
            device,
            "FedBR's projector and start of the round, and " + model.memory().purpose(),
            SliceAllocator.elements(this::slice),
            memory -> {
              Buffers buffers = slice(new SliceAllocator(memory));
              if (buffers.activations.length() > 0) {
                model.memory().workIn(buffers.activations);
              }
              return buffers;
            });
  }

  /**
   * The loss of a run.
   *
   * @param data its shards give the pseudo-samples in turn
   */
  public static Loss of(Options options, Dataset data, long seed) {
    long key = CounterRandom.key(CounterRandom.key("FedBR"), seed);
    return new ClassifierLoss((model, device) -> new FedBr(model, device, options, data, key));
  }

  private Buffers slice(SliceAllocator allocator) {
    int rows = classifier.maxRows();
    int width = classifier.featureWidth();
    return new Buffers(
        allocator.next(classifier.memory().elements()),
        allocator.next(contrasts() ? layout().length() : 0),
        allocator.next((long) rows * width),
        new Projector.Memory(allocator, rows, width, options.projectorWidth));
  }

  private boolean contrasts() {
    return options.mu > 0;
  }

  private Batch.Rows pseudoSamples() {
    Batch.Rows some = (Batch.Rows) data.newBatch(options.averaged);
    int width = some.width();
    Batch.Rows means = Batch.Rows.of(options.pseudoSamples, width);
    for (int p = 0; p < means.size(); p++) {
      // With more shards than pseudo-samples, they come from evenly spaced ones.
      int shards = data.shards();
      data.fill(some, (int) ((long) p * shards / means.size()), p);
      for (int i = 0; i < some.size() * width; i++) {
        means.features()[p * width + i % width] += some.features()[i] / some.size();
      }
    }
    return means;
  }

  private Scratch scratch() {
    if (scratch == null) {
      scratch = new Scratch();
    }
    return scratch;
  }

  @Override
  public void beginRound(DeviceVector parameters) {
    if (contrasts()) {
      device.copy(parameters, workspace.get().start);
    }
    roundBegun = true;
  }

  @Override
  public void beginBatch(int shard, long step) {
    long next = CounterRandom.key(key, shard, step);
    projectorDue |= next != batchKey; // Some optimizers evaluate a batch several times.
    batchKey = next;
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Batch.Rows rows = (Batch.Rows) batch;
    int n = rows.size();
    Scratch s = scratch();
    mix(rows, s);
    double loss = 0;
    if (contrasts()) {
      loss = options.mu * contrast(rows, parameters, s);
      s.projector.featureGradient(n, s.features);
    }
    device.fill(gradient, 0);
    firstRow = 2 * n;
    loss += classifier.addGradient(rows, parameters, gradient, real) / n;
    if (contrasts() || options.lambda > 0) {
      firstRow = 0;
      loss += options.lambda * classifier.addGradient(s.mixed, parameters, gradient, blended) / n;
    }
    classifier.addPenaltyGradient(parameters, gradient);
    return loss + classifier.penalty(parameters);
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    Batch.Rows rows = (Batch.Rows) batch;
    Scratch s = scratch();
    mix(rows, s);
    double contrast = contrasts() ? options.mu * contrast(rows, parameters, s) : 0;
    blended.sum = 0;
    classifier.read(s.mixed, parameters, blended);
    return classifier.loss(rows, parameters)
        + options.lambda * blended.sum / rows.size()
        + contrast;
  }

  private void mix(Batch.Rows rows, Scratch s) {
    int width = s.pseudo.width();
    if (s.mixed.size() != rows.size()) {
      s.mixed = Batch.Rows.of(rows.size(), width);
    }
    for (int r = 0; r < rows.size(); r++) {
      int p = (int) CounterRandom.below(batchKey, 2L * r, s.pseudo.size());
      int j = (int) CounterRandom.below(batchKey, 2L * r + 1, rows.size());
      s.mixed.labels()[r] = rows.labels()[j];
      for (int i = 0; i < width; i++) {
        s.mixed.features()[r * width + i] =
            (s.pseudo.features()[p * width + i] + rows.features()[j * width + i]) / 2;
      }
    }
  }

  /** ℓ, after the projector's step if the batch is new. */
  private double contrast(Batch.Rows rows, DeviceVector parameters, Scratch s) {
    if (!roundBegun) {
      beginRound(parameters);
    }
    int n = rows.size();
    firstRow = n;
    classifier.read(s.mixed, workspace.get().start, collector);
    firstRow = 0;
    classifier.read(s.mixed, parameters, collector);
    firstRow = 2 * n;
    classifier.read(rows, parameters, collector);
    double loss = s.projector.loss(s.features, n);
    // A round that diverges is dropped, but a projector of NaNs would spoil all later ones.
    if (projectorDue && Double.isFinite(loss)) {
      s.projector.ascend(n);
      loss = s.projector.loss(s.features, n);
    }
    projectorDue = false;
    return loss;
  }

  private void collect(int from, int rows, DeviceVector features, DeviceVector logits) {
    Scratch s = scratch();
    device.download(features, s.part, rows * s.width);
    System.arraycopy(s.part, 0, s.features, (firstRow + from) * s.width, rows * s.width);
  }

  /** Adds the contrastive term's gradient to that of the rows' features. */
  private abstract class Contrasted implements Classifier.Head {
    @Override
    public void addFeatureGradient(int from, int rows, DeviceVector featureGradient) {
      if (contrasts()) {
        Scratch s = scratch();
        DeviceVector part = workspace.get().part;
        device.upload(s.features, (firstRow + from) * s.width, rows * s.width, part);
        device.axpy((float) options.mu, part, featureGradient.slice(0, (long) rows * s.width));
      }
    }
  }

  /** CE(x, y). */
  private final class RealRows extends Contrasted {
    @Override
    public double backward(
        int from, int rows, DeviceVector features, DeviceVector logits, DeviceVector labels) {
      float share = 1f / scratch().mixed.size();
      return device.crossEntropyBackward(logits, labels, rows, classifier.classes(), share);
    }
  }

  /** CE(x̃, q). */
  private final class MixedRows extends Contrasted implements Classifier.Reader {
    double sum;

    @Override
    public void read(int from, int rows, DeviceVector features, DeviceVector logits) {
      sum += evaluate(from, rows, logits);
    }

    @Override
    public double backward(
        int from, int rows, DeviceVector features, DeviceVector logits, DeviceVector labels) {
      double loss = evaluate(from, rows, logits);
      device.upload(scratch().logits, 0, rows * classifier.classes(), logits);
      return loss;
    }

    /** The rows' sum. Leaves the gradient of λ times the mean in {@link Scratch#logits}. */
    private double evaluate(int from, int rows, DeviceVector logits) {
      Scratch s = scratch();
      int classes = classifier.classes();
      device.download(logits, s.logits, rows * classes);
      double loss = 0;
      for (int r = 0; r < rows; r++) {
        double normalizer = Logits.logSumExp(s.logits, r * classes, classes);
        for (int c = 0; c < classes; c++) {
          double target = 0.5 / classes + (c == s.mixed.labels()[from + r] ? 0.5 : 0);
          double log = s.logits[r * classes + c] - normalizer;
          loss -= target * log;
          s.logits[r * classes + c] =
              (float) (options.lambda * (Math.exp(log) - target) / s.mixed.size());
        }
      }
      return loss;
    }
  }

  @Override
  public Score score(Batch batch, DeviceVector parameters) {
    workspace.get(); // Or the model would allocate activations of its own.
    return super.score(batch, parameters);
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

  @AutoService(LossProvider.class)
  public static final class Provider implements LossProvider {
    private static final Options D = Options.DEFAULT;
    private static final Range COUNT = Range.within(1, 4096);
    private static final Option<Double> LAMBDA =
        Option.number(
            "fedbr.lambda", D.lambda, Range.atLeast(0), "Weight of the classifier's term.");
    private static final Option<Double> MU =
        Option.number("fedbr.mu", D.mu, Range.atLeast(0), "Weight of the contrastive term.");
    private static final Option<Double> TAU_POSITIVE =
        Option.number(
            "fedbr.tau1",
            D.tauPositive,
            Range.atLeast(0),
            "Factor of the cosine with the features at the start of the round.");
    private static final Option<Double> TAU_NEGATIVE =
        Option.number(
            "fedbr.tau2",
            D.tauNegative,
            Range.atLeast(0),
            "Factor of the cosine with the features of the worker's own rows.");
    private static final Option<Integer> SAMPLES =
        Option.integer("fedbr.samples", D.pseudoSamples, COUNT, "Shared pseudo-samples.");
    private static final Option<Integer> AVERAGED =
        Option.integer(
            "fedbr.averaged", D.averaged, COUNT, "Rows of which a pseudo-sample is the mean.");
    private static final Option<Integer> WIDTH =
        Option.integer(
            "fedbr.projector-width", D.projectorWidth, COUNT, "Width of the projector's layers.");
    private static final Option<Double> RATE =
        Option.number(
            "fedbr.projector-rate",
            D.projectorRate,
            Range.atLeast(0),
            "Learning rate of the projector.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "fedbr",
          "Shared pseudo-samples against the bias of each worker's own data.",
          LAMBDA,
          MU,
          TAU_POSITIVE,
          TAU_NEGATIVE,
          SAMPLES,
          AVERAGED,
          WIDTH,
          RATE);
    }

    @Override
    public boolean readsOtherShards() {
      return true;
    }

    @Override
    public Loss create(Request request) {
      OptionValues v = request.options();
      Options options =
          new Options(
              v.get(LAMBDA),
              v.get(MU),
              v.get(TAU_POSITIVE),
              v.get(TAU_NEGATIVE),
              v.get(SAMPLES),
              v.get(AVERAGED),
              v.get(WIDTH),
              v.get(RATE));
      return of(options, request.dataset(), request.seed());
    }
  }
}
