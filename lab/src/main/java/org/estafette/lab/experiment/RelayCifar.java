package org.estafette.lab.experiment;

import static org.estafette.lab.experiment.ExperimentResult.text;
import static org.estafette.lab.experiment.RelayQuadratics.number;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ImageDataset;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.estafette.algorithm.image.ImageTask;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.Sgd;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Precision;
import org.estafette.methods.peer.gossip.D2;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.methods.peer.gossip.QuasiGlobalMomentum;
import org.estafette.simulation.MessageLoss;
import org.estafette.topology.Graph;
import org.estafette.topology.RelayTiming;
import org.estafette.topology.RelayTree;

/**
 * Non-IID images: with a small Dirichlet α, each worker sees few classes. DP-SGD then loses
 * accuracy, RelaySGD much less (RelaySGD paper, table 2).
 *
 * <p>One step per round, SGD without momentum; a learning rate falls linearly to a tenth over the
 * last quarter. Accuracy is that of the workers' own models, averaged, and of the worst one.
 */
public final class RelayCifar implements Experiment {
  @FunctionalInterface
  public interface ImageSource {
    /** The images, split into that many shards. */
    ImageDataset dataset(int shards, Partition partition, long seed);
  }

  private static final String RELAY = "RelaySGD binary tree";
  private static final String GOSSIP = "DP-SGD ring";

  private static final double RATE = 0.3;

  /**
   * Before the correction κ. Relayed models are stale, so gossip's rate is too high on non-IID
   * data.
   */
  private static final double RELAY_RATE = 0.15;

  private static final double MU = 0.9;
  private static final int N = 16;
  private static final double[] ALPHAS = {1, 0.1, 0.01};

  private final Device device;
  private final ImageSource images;
  private final String source;

  /** A method on its graph; {@code main} is whether the claims are about it. */
  private record Variant(
      String name,
      boolean main,
      GraphView graph,
      double rate,
      LongFunction<PeerAlgorithm> factory) {
    List<PeerAlgorithm> methods(long length) {
      return Stream.generate(() -> factory.apply(length)).limit(N).toList();
    }

    /** If the method provides a momentum m: Δ ← (Δ + η·μ·m)/(1 + μ). */
    void momentum(PeerAlgorithm method, double eta, FlatVector delta) {
      List<FlatVector> moments = method.moments();
      if (!moments.isEmpty()) {
        delta.axpy(eta * MU, moments.getFirst());
        delta.scale(1 / (1 + MU));
      }
    }
  }

  private record Measurement(
      String method, double alpha, double mean, double worst, double loss, Series curve) {}

  /**
   * @param channels of the network's blocks
   * @param batch images of a step
   * @param rounds steps of each worker
   * @param batches validation batches of a measurement
   */
  private record Size(List<Integer> channels, int batch, int rounds, int batches) {}

  /** {@code source} describes the images. */
  public RelayCifar(Device device, ImageSource images, String source) {
    this.device = device;
    this.images = images;
    this.source = source;
  }

  /** The experiment on generated textures, which needs no dataset. */
  public static RelayCifar generated(Device device) {
    return new RelayCifar(
        device,
        (shards, partition, seed) ->
            new ImageTask(16, 3, 10, 1.0, 8000, 1000, seed).dataset(shards, partition, seed),
        "generated textures");
  }

  @Override
  public String name() {
    return "relay-cifar";
  }

  @Override
  public String about() {
    return "A ConvNet on non-IID images across 16 workers: with few classes per worker, RelaySGD"
        + " keeps its accuracy and DP-SGD does not.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    Size size =
        effort.quick()
            ? new Size(List.of(8, 16), 16, 600, 30)
            : new Size(List.of(16, 32, 64), 32, 450, 40);
    progress.line(source + ", " + N + " workers, " + size.rounds() + " rounds");
    List<Measurement> all = new ArrayList<>();
    for (double alpha : effort.quick() ? new double[] {1, 0.01} : ALPHAS) {
      ImageDataset data = images.dataset(N, new Partition.BalancedDirichlet(alpha), effort.seed());
      for (Variant variant : compared(N)) {
        // The claims concern the first two; the others run only at the smallest α.
        if (variant.main() || (!effort.quick() && alpha == ALPHAS[ALPHAS.length - 1])) {
          Measurement m = train(variant, data, alpha, size, effort);
          all.add(m);
          progress.line(
              text(
                  "%s: accuracy %.1f %%, worst worker %.1f %%",
                  m.curve().name(), m.mean(), m.worst()));
        }
      }
    }
    return new ExperimentResult(claims(all), List.of(table(all, size)), List.of(figure(all)));
  }

  private static List<Variant> compared(int n) {
    Graph tree = MethodVariant.topology("binary-tree", n);
    GraphView ring = MethodVariant.gossiping(MethodVariant.topology("ring", n));
    RelayTree relay = RelayTree.of(tree, 1);
    double kappa = relay.correction(RelayTiming.SYNCHRONOUS);
    return List.of(
        new Variant(
            RELAY,
            true,
            GraphView.relay(relay),
            RELAY_RATE * kappa,
            length -> new RelaySgd(Fill.START, length, Precision.FLOAT32)),
        new Variant(
            GOSSIP, true, ring, RATE, length -> new DpSgd(length, Precision.FLOAT32, false)),
        new Variant(
            "quasi-global momentum ring",
            false,
            ring,
            RATE,
            length -> new QuasiGlobalMomentum(length, Precision.FLOAT32, MU)),
        new Variant(
            "exact diffusion ring",
            false,
            ring,
            RATE,
            length -> new D2(length, Precision.FLOAT32, true)));
  }

  private Measurement train(
      Variant variant, ImageDataset data, double alpha, Size size, Effort effort) {
    ConvNetConfig config = new ConvNetConfig(data.form(), size.channels(), 8, data.classes());
    // One trainer for all: SGD keeps nothing between rounds. It steps at rate 1 times the schedule.
    double[] rate = {variant.rate()};
    TrainerOptions options =
        new TrainerOptions(new Sgd(5e-4), (LearningRate) step -> rate[0], 0, false);
    String name = variant.name() + ", α=" + number(alpha);
    List<Double> rounds = new ArrayList<>();
    List<Double> accuracies = new ArrayList<>();
    try (DeviceTrainer trainer =
        new DeviceTrainer(
            device, new ConvNet(device, config, size.batch()), data, size.batch(), options)) {
      Float32Vector start = Float32Vector.allocate(trainer.dimension());
      try (ConvNet first = new ConvNet(device, config, 1)) {
        first.initialize(start, effort.seed());
      }
      List<PeerAlgorithm> methods = variant.methods(trainer.dimension());
      LockStep.Work work =
          (worker, round, at, delta) -> {
            trainer.load(at);
            trainer.train(new TrainOrder(1, worker, round, round, 1), () -> false);
            trainer.pseudoGradient(delta);
            variant.momentum(methods.get(worker), rate[0], delta);
            return rate[0];
          };
      try (LockStep run =
          new LockStep(
              methods, variant.graph(), PeerPlan.Pace.SYNCHRONOUS, work, MessageLoss.NONE, start)) {
        for (int t = 1; t <= size.rounds(); t++) {
          double left = (size.rounds() - t + 1) / (0.25 * size.rounds());
          rate[0] = variant.rate() * Math.clamp(left, 0.1, 1);
          run.round();
          if (t % Math.max(1, size.rounds() / 6) == 0 && t < size.rounds()) {
            rounds.add((double) t);
            accuracies.add(accuracy(trainer, run.parameters(t % N), size.batches()));
          }
        }
        double sum = 0;
        double worst = 100;
        double loss = 0;
        for (int i = 0; i < N; i++) {
          double accuracy = accuracy(trainer, run.parameters(i), size.batches());
          sum += accuracy;
          worst = Math.min(worst, accuracy);
          loss += trainer.score(Math.min(4, size.batches())).loss() / N;
        }
        rounds.add((double) size.rounds());
        accuracies.add(sum / N);
        Series curve = new Series(name, rounds, accuracies);
        return new Measurement(variant.name(), alpha, sum / N, worst, loss, curve);
      }
    }
  }

  private static double accuracy(DeviceTrainer trainer, FlatVector x, int batches) {
    trainer.load(x);
    return 100 * trainer.score(batches).accuracy();
  }

  private static List<Claim> claims(List<Measurement> all) {
    double gossip = lost(all, GOSSIP);
    double relay = lost(all, RELAY);
    double chance = 15;
    double learnt = of(all, RELAY, 1).mean();
    return List.of(
        new Claim(
            "at α = 0.01 RelaySGD loses less than half of the accuracy that DP-SGD loses relative"
                + " to α = 1",
            text("%.1f points against %.1f", relay, gossip),
            relay < 0.5 * gossip),
        new Claim(
            "both learn on near-IID data: far above chance at α = 1",
            text("RelaySGD %.1f %%, DP-SGD %.1f %%", learnt, of(all, GOSSIP, 1).mean()),
            learnt > 2 * chance && of(all, GOSSIP, 1).mean() > 2 * chance));
  }

  private static Measurement of(List<Measurement> all, String method, double alpha) {
    return all.stream()
        .filter(s -> s.method().equals(method) && s.alpha() == alpha)
        .findFirst()
        .orElseThrow();
  }

  private static double lost(List<Measurement> all, String method) {
    return of(all, method, 1).mean() - of(all, method, 0.01).mean();
  }

  private Table table(List<Measurement> all, Size size) {
    return new Table(
        "images",
        text(
            "%s, n=%d, %d rounds of one step with %d images: accuracy of the workers' own models",
            source, N, size.rounds(), size.batch()),
        List.of("method", "α", "mean accuracy, %", "worst worker, %", "validation loss"),
        all.stream()
            .<List<Object>>map(s -> List.of(s.method(), s.alpha(), s.mean(), s.worst(), s.loss()))
            .toList());
  }

  private static Figure figure(List<Measurement> all) {
    return new Figure(
        "Accuracy by round (of one worker; the last point: mean of all)",
        "round",
        "validation accuracy, %",
        false,
        false,
        all.stream().map(Measurement::curve).toList());
  }
}
