package org.estafette.extension.tables;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.actor.session.CheckpointLocator;
import org.estafette.cli.model.EvaluateCommand;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.data.table.PredictionTable;
import org.estafette.format.data.table.TableColumns;
import org.estafette.notice.Notices;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code estafette predict}: labels the rows of a table. */
@AutoService(CommandProvider.class)
@Command(
    name = "predict",
    description =
        "Writes a table again as CSV, with the predicted label and the probabilities of each row.",
    mixinStandardHelpOptions = true,
    footer = {"", "Example:", "  estafette predict runs/run-1 new.csv --out predictions.csv"})
public final class PredictCommand implements Callable<Integer>, CommandProvider {
  @Parameters(
      index = "0",
      paramLabel = "RUN",
      description = "A checkpoint of a run on tables, or its run folder for the newest.")
  Path run = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "CSV, TSV or Parquet, with any of the run's columns in any order.")
  Path file = Path.of("");

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "File for the predictions. Default: standard output.")
  @Nullable Path out;

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key; may be repeated.")
  List<String> set = List.of();

  @Override
  public String after() {
    return "evaluate";
  }

  @Override
  public Integer call() throws IOException {
    checkOut();
    StoredCheckpoint checkpoint = CheckpointLocator.open(run);
    if (!checkpoint.files().contains(TableColumns.FILE)) {
      throw new ConfigException(
          run + " was not trained on a table (expected a run of `estafette train --label COLUMN`)");
    }
    TableColumns columns =
        TableColumns.parse(new String(checkpoint.file(TableColumns.FILE), StandardCharsets.UTF_8));
    RunConfig config = config(checkpoint);
    PredictionTable table =
        new PredictionTable(
            file, columns, config.data().kind().values(), Notices.printer(System.err));
    StringWriter csv = new StringWriter();
    table.write(TablePredictor.probabilities(config, checkpoint, columns.schema(), table), csv);
    String text = csv.toString();
    if (out == null) {
      System.out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    } else {
      // Excel recognises UTF-8 only by its byte order mark.
      Files.writeString(out, text.chars().allMatch(c -> c < 0x80) ? text : '\uFEFF' + text);
      System.out.printf(Locale.ROOT, "%s: predictions for %,d rows%n", out, table.rows());
    }
    return ExitStatus.OK.code();
  }

  private void checkOut() throws IOException {
    if (out == null) {
      return;
    }
    if (Files.exists(out) && Files.exists(file) && Files.isSameFile(out, file)) {
      throw new ConfigException("--out " + out + " is the table itself (expected another file)");
    }
    boolean otherFormat = out.toString().matches("(?i).*\\.(xlsx?|ods|parquet|jsonl?)");
    if (otherFormat
        || Files.isDirectory(out)
        || !Files.isDirectory(out.toAbsolutePath().resolveSibling(""))) {
      throw new ConfigException("--out " + out + " (expected a CSV file in a folder that exists)");
    }
  }

  private RunConfig config(StoredCheckpoint checkpoint) {
    Path conf = EvaluateCommand.configOf(checkpoint, "predict");
    return ConfigReader.recorded(
        conf, new TableSettings().forOtherFile(ConfigReader.set(TypedValues.parse(set))));
  }
}
