package org.estafette.extension.tables;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.cli.options.TypedValues;
import org.estafette.cli.process.ExitStatus;
import org.estafette.format.data.table.TableColumns;
import org.estafette.format.data.table.TableProvider;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code estafette data columns}: describes a table without its rows. */
@AutoService(CommandProvider.class)
@Command(
    name = "columns",
    description = {
      "Prints the columns of a table as JSON, for `train --site`: their names, their categories or"
          + " their mean and deviation, but no rows."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Example:", ColumnsCommand.EXAMPLE})
public final class ColumnsCommand implements Callable<Integer>, CommandProvider {
  static final String EXAMPLE = "  estafette data columns --data site-b.csv --label outcome";

  /** How a file is read is not part of its description. */
  private static final List<String> READING =
      List.of("data.table.missing", "data.table.decimal", "data.encoding");

  @Option(
      names = "--data",
      paramLabel = "FILE",
      required = true,
      description = "A table: CSV, TSV or Parquet.")
  Path data = Path.of("");

  @Mixin TableFlags table = new TableFlags();

  @Option(
      names = "--set",
      paramLabel = "key=value",
      description = "Sets a configuration key; may be repeated.")
  List<String> set = List.of();

  @Override
  public String after() {
    return "data show";
  }

  @Override
  public Integer call() throws IOException {
    Settings settings =
        ConfigReader.set(TypedValues.parse(set))
            .over(table.settings())
            .withDerived("data.kind", TableProvider.KIND, "only a table has columns");
    OptionValues values = Request.of(settings).resolve().data().kind().values();
    try {
      TableColumns columns =
          TableProvider.ofSite(data.toString(), values, Notices.printer(System.err));
      System.out.println(columns.json(true));
      set.forEach(ColumnsCommand::remind);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    return ExitStatus.OK.code();
  }

  private static void remind(String setting) {
    if (READING.contains(ConfigReader.shortName(setting.split("=", 2)[0].strip()))) {
      System.err.println(
          Notice.note(
                  "this site's `estafette node` needs it too: --set '"
                      + setting.replace("'", "'\\''")
                      + "'")
              .indented());
    }
  }
}
