package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.lab.experiment.ClaimsExperiment;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Table;
import org.estafette.lab.experiment.compression.CompressionClaims;
import org.estafette.training.config.key.MethodKind;

/**
 * Compares codecs: the same GPT, trained by four workers over slow links. The small variant runs
 * every codec and checks each method's claims on a problem of its own; the large variant checks the
 * strongest codec against the project's goals.
 */
final class Compression implements Experiment {
  private static final int WORKERS = 4;
  private static final String NONE = "none";
  private static final String STRONGEST = "fragments";

  /** A run that ends above the loss of float32 is repeated with this multiple of its tokens. */
  private static final double LONGER = 1.5;

  private final String text;
  private final boolean large;

  /**
   * @param text file, folder or zip; empty for the JDK's sources
   * @param large whether to train the model of conf/shakespeare.conf, on its 6 million tokens
   */
  Compression(String text, boolean large) {
    this.text = text;
    this.large = large;
  }

  @Override
  public String name() {
    return large ? "compression-large" : "compression";
  }

  @Override
  public String about() {
    return large
        ? "The cost of 100-fold compression for the GPT of conf/shakespeare.conf; takes much"
            + " longer."
        : "Compares all codecs over slow links, and checks the published claims about them.";
  }

  private GptTask task(Effort effort) {
    int part = effort.quick() ? 3 : 1;
    return large ? GptTask.large(2930 / part, text) : GptTask.small(900 / part, text);
  }

  /** For either model, a push in float32 takes as long as about 70 steps. */
  private int bytesPerSecond() {
    return large ? 50_000 : 7_000;
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    Stream<String> codecs =
        large ? Stream.of(STRONGEST) : MethodKind.CODEC.methods().names().stream();
    List<VirtualRun> runs =
        new ArrayList<>(
            train(Stream.concat(Stream.of(NONE), codecs).distinct().toList(), 1, effort, progress));
    if (large && Double.isNaN(speedup(runs.getLast(), runs.getFirst()))) {
      runs.addAll(train(List.of(STRONGEST), LONGER, effort, progress));
    }
    List<Table> tables = new ArrayList<>(List.of(table(runs, effort)));
    List<Figure> figures =
        List.of(
            new Figure(
                "Loss over slow links",
                "virtual seconds",
                "validation loss in nats per byte",
                true,
                false,
                runs.stream().map(VirtualRun::curve).toList()));
    if (large) {
      return new ExperimentResult(
          goals(runs.getFirst(), runs.get(1), runs.getLast()), tables, figures);
    }
    ExperimentResult methods =
        new ClaimsExperiment(name(), about(), CompressionClaims.all()).run(effort, progress);
    tables.addAll(methods.tables());
    return new ExperimentResult(methods.claims(), tables, figures);
  }

  private static List<Claim> goals(VirtualRun baseline, VirtualRun compressed, VirtualRun longest) {
    double bytes = compressed.bytesPerToken() / baseline.bytesPerToken();
    double above = percentAbove(compressed, baseline);
    double speedup = speedup(longest, baseline);
    return List.of(
        Claim.ofGoal("at most 0.01 of float32's bytes, both ways", bytes <= 0.01, "%.4f", bytes),
        Claim.ofGoal(
            "a validation loss at most 1 % higher after the same tokens",
            above <= 1, "%.3f against %.3f: %+.1f %%", compressed.loss(), baseline.loss(), above),
        Claim.ofGoal(
            "float32's final loss reached at least 20 times faster",
            speedup >= 20,
            Double.isNaN(speedup) ? "not reached" : "%.1f times",
            speedup));
  }

  private static double percentAbove(VirtualRun run, VirtualRun baseline) {
    return 100 * (run.loss() / baseline.loss() - 1);
  }

  private static double speedup(VirtualRun run, VirtualRun baseline) {
    return baseline.secondsTo(baseline.loss()) / run.secondsTo(baseline.loss());
  }

  private Table table(List<VirtualRun> runs, Effort effort) {
    VirtualRun baseline = runs.getFirst();
    List<List<Object>> rows = new ArrayList<>();
    for (VirtualRun run : runs) {
      rows.add(
          List.of(
              run.curve().name(),
              run.bytesPerToken(),
              baseline.bytesPerToken() / run.bytesPerToken(),
              run.loss(),
              percentAbove(run, baseline),
              run.seconds(),
              speedup(run, baseline)));
    }
    GptTask task = task(effort);
    return new Table(
        "codecs",
        String.format(
            Locale.ROOT,
            "%s; %d workers take %,d steps of a second each, over links of %d kB/s",
            task,
            WORKERS,
            task.steps(),
            bytesPerSecond() / 1000),
        List.of(
            "codec",
            "bytes per token",
            "times fewer",
            "loss",
            "% above none",
            "seconds",
            "times sooner at the loss of none"),
        rows);
  }

  private List<VirtualRun> train(
      List<String> codecs, double length, Effort effort, Progress progress) {
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      List<Future<VirtualRun>> started =
          codecs.stream().map(codec -> pool.submit(() -> train(codec, length, effort))).toList();
      List<VirtualRun> runs = new ArrayList<>();
      for (Future<VirtualRun> future : started) {
        VirtualRun run = VirtualRun.await(future);
        runs.add(run);
        progress.line(
            String.format(
                Locale.ROOT,
                "%-10s %s, %,.1f bytes per token",
                run.curve().name(),
                run,
                run.bytesPerToken()));
      }
      return runs;
    }
  }

  private VirtualRun train(String codec, double length, Effort effort)
      throws UnreadableDataException {
    // The same rounds and weights for all, so that only the codec differs: tuning would lengthen
    // and overlap
    // them when exchanges are expensive.
    Map<String, String> settings =
        Map.of(
            "outer.weight",
            "by-speed",
            "local-steps.schedule",
            "fixed",
            "exchange.overlap",
            "false",
            "simulation.bandwidth",
            Integer.toString(bytesPerSecond()),
            "exchange.codec",
            codec);
    String name = length == 1 ? codec : codec + ", " + length + " times the tokens";
    return task(effort).train(name, WORKERS, WORKERS * length, effort.seed() + 1, settings);
  }
}
