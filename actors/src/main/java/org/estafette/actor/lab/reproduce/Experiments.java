package org.estafette.actor.lab.reproduce;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.actor.data.CifarReader;
import org.estafette.actor.data.UnreadableDataException;
import org.estafette.algorithm.data.Augmentation;
import org.estafette.algorithm.data.Cifar10;
import org.estafette.algorithm.data.ImageDataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.device.Devices;
import org.estafette.simulation.experiment.ClaimsExperiment;
import org.estafette.simulation.experiment.Experiment;
import org.estafette.simulation.experiment.RelayCifar;
import org.estafette.simulation.experiment.RelayFailure;
import org.estafette.simulation.experiment.RelayLoss;
import org.estafette.simulation.experiment.RelayNeighbours;
import org.estafette.simulation.experiment.RelayQuadratics;
import org.estafette.simulation.experiment.RelaySpeeds;
import org.estafette.simulation.experiment.optimizer.OptimizerClaims;

/** The published experiments that can be reproduced. */
public final class Experiments {
  private static final List<Experiment> WITHOUT_TEXT =
      List.of(
          new RelayQuadratics(),
          new RelayLoss(),
          new RelayFailure(),
          new RelaySpeeds(),
          new RelayNeighbours(),
          RelayCifar.generated(Devices.open("cpu")),
          new ClaimsExperiment(
              "optimizers",
              "What is claimed of the optimizers and schedules, each on a small problem of its"
                  + " own.",
              OptimizerClaims.class),
          new Regions());

  private Experiments() {}

  /** All experiments, in the order in which they are listed. */
  public static List<Experiment> all() {
    return Stream.concat(WITHOUT_TEXT.stream(), onText("").stream()).toList();
  }

  /**
   * {@code relay-cifar} with real images.
   *
   * @param folder with the binary version of CIFAR-10
   * @throws UnreadableDataException if it cannot be read
   */
  public static Experiment cifar(Path folder, ReadProgress progress)
      throws UnreadableDataException {
    CifarReader.Tables tables = new CifarReader(progress).read(folder);
    return new RelayCifar(
        Devices.open("cpu"),
        (shards, partition, seed) ->
            ImageDataset.of(
                tables.training(),
                tables.test(),
                Cifar10.CLASSES,
                Cifar10.SCALE,
                Augmentation.NONE,
                shards,
                partition,
                seed,
                seed),
        "CIFAR-10");
  }

  /**
   * The experiments that train a language model.
   *
   * @param text file, folder or zip; empty for the JDK's sources
   */
  public static List<Experiment> onText(String text) {
    return List.of(
        speedup(text, 2),
        largeSpeedup(text),
        new Compression(text, false),
        new Compression(text, true));
  }

  /** {@code speedup}, with all runs repeated for that many seeds. */
  public static Experiment speedup(String text, int seeds) {
    return new Speedup(GptTask.small(600, text), false, seeds);
  }

  /** {@code speedup-large}. */
  public static Experiment largeSpeedup(String text) {
    return new Speedup(GptTask.large(977, text), true, 1);
  }

  /** The experiment with that name. */
  public static Optional<Experiment> named(String name) {
    return all().stream().filter(e -> e.name().equals(name)).findFirst();
  }
}
