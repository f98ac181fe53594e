package org.estafette.cli.manage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.record.FolderContents;
import org.estafette.training.record.Report;
import org.estafette.training.record.RunFolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code estafette report}: draws charts of one or more runs. */
@Command(
    name = "report",
    description = "Plots one run, or overlays several, on a page that works offline.",
    mixinStandardHelpOptions = true,
    footer = {"", "Example:", "  estafette report runs/async runs/sync --out comparison.html"})
public final class ReportCommand implements Callable<Integer> {
  @Parameters(arity = "1..*", paramLabel = "RUN", description = "Run folders.")
  List<Path> runs = List.of();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Output path. Default: ${DEFAULT-VALUE}.")
  Path out = Path.of("report.html");

  @Override
  public Integer call() throws Exception {
    if (runs.size() == 1) {
      Report.write(out, RunFolder.open(runs.getFirst()));
    } else {
      List<FolderContents> records = new ArrayList<>();
      for (Path run : runs) {
        records.add(FolderContents.load(RunFolder.open(run)));
      }
      Report.write(out, records);
    }
    System.out.println("  report    " + out);
    return ExitStatus.OK.code();
  }
}
