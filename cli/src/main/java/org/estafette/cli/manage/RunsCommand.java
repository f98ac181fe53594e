package org.estafette.cli.manage;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.cli.client.ManagementFile;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.FolderOverview;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code estafette runs}: lists runs with their results. */
@Command(
    name = "runs",
    description = "Lists runs with their results, the newest first.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette runs",
      "  estafette runs --sort loss",
      "  estafette runs experiments --json",
    })
public final class RunsCommand implements Callable<Integer> {
  private static final Comparator<FolderOverview> NEWEST =
      Comparator.comparing(FolderOverview::updated).reversed();

  /** The sort order; ties are listed newest first. */
  enum Order {
    TIME(NEWEST),
    LOSS(Comparator.comparingDouble(run -> orLast(run.validationLoss(), run.trainLoss()))),
    TOKENS(Comparator.comparingLong(FolderOverview::tokens).reversed()),
    SPEED(Comparator.comparingDouble(run -> -orLast(run.tokensPerSecond(), 0.0))),
    NAME(Comparator.comparing(FolderOverview::name));

    private final Comparator<FolderOverview> comparator;

    Order(Comparator<FolderOverview> comparator) {
      this.comparator = comparator;
    }

    private static double orLast(@Nullable Double value, @Nullable Double otherwise) {
      return value != null ? value : otherwise != null ? otherwise : Double.POSITIVE_INFINITY;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "Folder with run folders. Default: runs.")
  @Nullable Path runs;

  @Option(
      names = "--sort",
      paramLabel = "BY",
      description =
          "${COMPLETION-CANDIDATES}: the newest, best, longest or fastest first. Default:"
              + " ${DEFAULT-VALUE}.")
  Order order = Order.TIME;

  @Option(names = "--json", description = "Print all details as JSON.")
  boolean json;

  @Override
  public Integer call() throws Exception {
    Path folder =
        runs != null ? runs : Path.of(ConfigReader.read(null, Map.of()).output().runFolder());
    if (runs != null && !Files.isDirectory(runs)) {
      throw new ConfigException("there is no folder " + runs + " (expected one with run folders)");
    }
    List<FolderOverview> found =
        new ArrayList<>(FolderOverview.in(folder, ManagementFile::isRunning));
    found.sort(order.comparator.thenComparing(NEWEST));
    if (json) {
      System.out.println(Json.LINES.writerWithDefaultPrettyPrinter().writeValueAsString(found));
    } else if (found.isEmpty()) {
      System.out.println("no runs in " + folder + "; `estafette train` starts one");
    } else {
      RunsFormatter.of(found).forEach(System.out::println);
    }
    return ExitStatus.OK.code();
  }
}
