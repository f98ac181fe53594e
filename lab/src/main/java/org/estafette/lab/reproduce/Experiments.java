package org.estafette.lab.reproduce;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Augmentation;
import org.estafette.algorithm.data.ImageDataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.image.Cifar10;
import org.estafette.device.Devices;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.image.CifarReader;
import org.estafette.lab.experiment.ClaimsExperiment;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.RelayCifar;
import org.estafette.lab.experiment.RelayFailure;
import org.estafette.lab.experiment.RelayLoss;
import org.estafette.lab.experiment.RelayNeighbours;
import org.estafette.lab.experiment.RelayQuadratics;
import org.estafette.lab.experiment.RelaySpeeds;
import org.estafette.lab.experiment.model.ModelClaims;
import org.estafette.lab.experiment.optimizer.OptimizerClaims;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/** The published experiments that can be reproduced. */
public final class Experiments {
  @FunctionalInterface
  private interface DataLoader {
    Experiment load(Path data, ReadProgress progress) throws UnreadableDataException;
  }

  /**
   * @param experiment with its default data
   * @param loader null if the experiment accepts no other data
   */
  private record Entry(Experiment experiment, @Nullable DataLoader loader) {
    Entry(Experiment experiment) {
      this(experiment, null);
    }
  }

  private static final List<Entry> ALL =
      List.of(
          new Entry(new RelayQuadratics()),
          new Entry(new RelayLoss()),
          new Entry(new RelayFailure()),
          new Entry(new RelaySpeeds()),
          new Entry(new RelayNeighbours()),
          new Entry(RelayCifar.generated(Devices.open("cpu")), Experiments::cifar),
          new Entry(
              new ClaimsExperiment(
                  "optimizers",
                  "Checks the published claims about optimizers and schedules, each on a small"
                      + " problem.",
                  OptimizerClaims.all())),
          new Entry(
              new ClaimsExperiment(
                  "models",
                  "Checks the published claims about models, losses and training data, each over"
                      + " several seeds.",
                  ModelClaims.all())),
          new Entry(
              new FileExperiment(
                  "regions",
                  "Servers for slow links and slow workers: one for each region (HALoS), one that"
                      + " answers the first half (ACPD), and one that merges fragments from a"
                      + " quorum (Decoupled DiLoCo).",
                  "",
                  Regions::of)),
          inFile(
              "stages",
              Stages::of,
              "Schedules for a model in four stages, in time and in loss: a flush, Ouroboros, DSP"
                  + " and weight stashing."),
          inFile(
              "paths",
              PathComparison::of,
              "Compares 2 × 2 paths (DiPaCo) with a dense model of a path's size, at equal steps"
                  + " per worker."),
          new Entry(new MachineSpeedup(null), (_, _) -> new MachineSpeedup(null)),
          new Entry(new RewardSpeedup(null, 0), (_, _) -> new RewardSpeedup(null, 0)),
          inFile(
              "speedup",
              Speedup::of,
              "How much sooner 2, 4 and 8 workers reach a loss than the fastest of them alone, with"
                  + " the defaults of every strategy."),
          inFile(
              "speedup-large",
              Speedup::of,
              "The speedup of four workers for the GPT of conf/shakespeare.conf; takes much"
                  + " longer."),
          onText(CrowdSpeedup::new),
          onText(LinkSpeedup::on),
          onText(LinkMethods::on),
          onText(Ladder::on),
          inFile(
              "compression",
              Compression::ofAll,
              "Compares all codecs over slow links, and checks the published claims about them."),
          inFile(
              "compression-large",
              Compression::ofStrongest,
              "The cost of 100-fold compression for the GPT of conf/shakespeare.conf; takes much"
                  + " longer."));

  private Experiments() {}

  /** All experiments with their default data, in the order in which they are listed. */
  public static List<Experiment> all() {
    return ALL.stream().map(Entry::experiment).toList();
  }

  public static String names() {
    return names(ALL.stream());
  }

  private static String names(Stream<Entry> entries) {
    return entries.map(e -> e.experiment().name()).collect(Collectors.joining(", "));
  }

  /**
   * The experiment with that name.
   *
   * @param data replaces its default data; null to keep it
   * @throws ConfigException if there is no such experiment, or it accepts no other data
   * @throws UnreadableDataException if the data cannot be read
   */
  public static Experiment named(String name, @Nullable Path data, ReadProgress progress)
      throws UnreadableDataException {
    Entry entry =
        ALL.stream()
            .filter(e -> e.experiment().name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                ConfigException.formatted(
                    "reproduce %s: no such experiment (expected one of %s)", name, names()));
    if (data == null) {
      return entry.experiment();
    }
    DataLoader loader = entry.loader();
    if (loader == null) {
      String others = names(ALL.stream().filter(e -> e.loader() != null));
      throw new ConfigException("reproduce " + name + " takes no --data (only " + others + " do)");
    }
    return loader.load(data, progress);
  }

  /** Reads the binary version of CIFAR-10 from a folder. */
  private static Experiment cifar(Path folder, ReadProgress progress)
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
   * An experiment that trains a language model.
   *
   * @param create takes a file, folder or zip; empty for the JDK's sources
   */
  private static Entry onText(Function<String, Experiment> create) {
    return new Entry(create.apply(""), (data, progress) -> create.apply(data.toString()));
  }

  private static Entry inFile(
      String name, Function<FileRuns, ExperimentResult> claims, String about) {
    return onText(text -> new FileExperiment(name, about, text, claims));
  }
}
