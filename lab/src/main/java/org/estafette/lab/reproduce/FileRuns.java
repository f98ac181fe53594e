package org.estafette.lab.reproduce;

import static org.estafette.lab.experiment.ExperimentResult.text;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.format.Reading;
import org.estafette.lab.experiment.Columns;
import org.estafette.lab.experiment.Experiment.Effort;
import org.estafette.lab.experiment.Experiment.Progress;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.sweep.ExperimentDesign;
import org.estafette.training.sweep.ExperimentFile;

/**
 * Simulates the cells of an experiment file in this process, because claims need more of a run than
 * a sweep keeps. A cell is named by its variant and its grid's values, with commas between them.
 */
final class FileRuns {
  private static final Settings READING =
      Settings.NONE.withDerived(
          DataSection.READING,
          Reading.value(Set.of(Reading.WHOLE_DOCUMENTS)),
          "the recorded results hold out whole documents, and draw windows at random");

  final Effort effort;
  final Progress progress;

  private final Path file;
  private final String text;
  private final ExperimentDesign design;
  private final SequencedMap<String, List<VirtualRun>> done = new LinkedHashMap<>();

  FileRuns(String name, String text, Effort effort, Progress progress) {
    this.file =
        Path.of(System.getProperty("estafette.home", "."), "conf", "experiments", name + ".conf");
    this.text = text;
    this.effort = effort;
    this.progress = progress;
    this.design = Uncheck.get(() -> ExperimentFile.of(file).orElseThrow().design(0));
  }

  /** Their number. */
  int seeds() {
    return effort.quick() ? 1 : design.seeds();
  }

  /**
   * Runs the wanted cells with each seed, on all cores.
   *
   * @param quickShare of its tokens that a run has in the quick form
   */
  void run(Predicate<String> wanted, double quickShare) {
    try (ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      Map<String, List<Future<VirtualRun>>> started = new LinkedHashMap<>();
      for (int trial = 1; trial <= design.cells().size(); trial++) {
        String cell = name(design.cell(trial));
        Map<String, String> keys = design.settings(trial);
        for (int i = 0; i < seeds() && wanted.test(cell); i++) {
          RunConfig config = config(keys, i, effort.quick() ? quickShare : 1);
          started
              .computeIfAbsent(cell, _ -> new ArrayList<>())
              .add(pool.submit(() -> VirtualRun.of(cell, config)));
        }
      }
      started.forEach((cell, seeds) -> {
        done.put(cell, seeds.stream().map(VirtualRun::await).toList());
        progress.line(cell + ": " + mean(cell));
      });
    }
  }

  private static String name(ExperimentDesign.Cell cell) {
    return Stream.concat(Stream.of(cell.variant()), cell.grid().values().stream())
        .collect(Collectors.joining(", "))
        .replaceFirst("^base, ", "");
  }

  /** What all cells share, with these keys, for the seed of that index. */
  RunConfig config(Map<String, String> keys, int index, double share) {
    Map<String, String> own = new HashMap<>(keys);
    // The stride keeps two values of --seed from sharing a run.
    own.put("seed", Long.toString(seeds() * effort.seed() + 1 + index));
    if (!text.isEmpty()) {
      own.put("data.path", ConfigUtil.quoteString(text));
    }
    Settings shared = ConfigReader.shared(file);
    long tokens = Request.of(ConfigReader.set(own)).withFile(shared).resolve().tokens();
    own.put("tokens", Long.toString(Math.round(share * tokens)));
    return Request.of(ConfigReader.set(own)).withFile(shared).resolve().with(READING);
  }

  /** The cells that have run, in the order of the file. */
  List<String> cells() {
    return List.copyOf(done.keySet());
  }

  /** A run for each seed. */
  List<VirtualRun> of(String cell) {
    return Objects.requireNonNull(done.get(cell), () -> file + " has no run \"" + cell + '"');
  }

  /** The means over the seeds, with the curve of the first. */
  VirtualRun mean(String cell) {
    ToDoubleFunction<ToDoubleFunction<VirtualRun>> mean =
        figure -> of(cell).stream().mapToDouble(figure).average().orElseThrow();
    return new VirtualRun(
        mean.applyAsDouble(VirtualRun::loss),
        mean.applyAsDouble(VirtualRun::seconds),
        mean.applyAsDouble(VirtualRun::bytesPerToken),
        of(cell).getFirst().curve(),
        List.of());
  }

  double percentAbove(String cell, String baseline) {
    return 100 * (mean(cell).loss() / mean(baseline).loss() - 1);
  }

  /** The columns with which the table of these cells begins. */
  Columns<String> columns(List<String> cells) {
    return new Columns<>(cells)
        .add("run", cell -> cell)
        .add("loss", cell -> mean(cell).loss())
        .add(
            "of each seed",
            cell ->
                of(cell).stream()
                    .map(run -> text("%.3f", run.loss()))
                    .collect(Collectors.joining(", ")))
        .add("virtual seconds", cell -> mean(cell).seconds());
  }

  /** That of a table. */
  String title() {
    return "The runs of conf/experiments/"
        + file.getFileName()
        + (effort.quick() ? ", in the quick form" : "");
  }

  /** The first seed's losses of these cells. */
  List<Figure> figure(String title, boolean logTime, List<String> cells) {
    List<Series> curves = cells.stream().map(cell -> mean(cell).curve()).toList();
    return List.of(
        new Figure(title, "virtual seconds", "validation loss in nats", logTime, false, curves));
  }
}
