package org.estafette.extension.tables;

import com.google.auto.service.AutoService;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.table.TableColumns;
import org.estafette.format.data.table.TableProvider;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.FilesSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.DataExtension;
import org.estafette.training.feed.Datasets;

/**
 * The columns of a run on tables. A new run settles them once. Being part of the configuration,
 * they reach every node and outlast a resume.
 */
@AutoService({DataExtension.class, FilesSection.Secrecy.class})
public final class TableSettings implements DataExtension, FilesSection.Secrecy {
  static final String SCHEMA = "data.table.schema";

  /** The keys from which the columns were made, and which have no effect afterwards. */
  private static final List<String> SOURCES =
      List.of("label", "categorical", "modalities", "sites");

  /** The methods that need more of a model than modn and multimodn offer. */
  private static final List<String> UNSUITED =
      List.of("wafl", "latent-adversarial", "fedbr", "noisy-softmax");

  @Override
  public String condition() {
    return "the data is a table";
  }

  @Override
  public boolean withholdsData(SectionReader values) {
    return values.text("data.kind").equals(kind());
  }

  @Override
  public String kind() {
    return TableProvider.KIND;
  }

  /**
   * Detects the decimal mark and the encoding anew, since the run's could silently misread another
   * file.
   */
  @Override
  public Settings forOtherFile(Settings given) {
    String why = "this file may differ from the run's";
    return given.over(
        Settings.NONE
            .withDerived("data.table.decimal", "auto", why)
            .withDerived("data.encoding", "auto", why));
  }

  @Override
  public List<String> aboutMachines() {
    return List.of("data.table.sites");
  }

  @Override
  public Settings settle(RunConfig config, Consumer<Notice> notices)
      throws UnreadableDataException {
    String kind = config.model().kind().name();
    for (String method :
        List.of(config.data().transform().name(), config.loss().otherwise().name())) {
      if (UNSUITED.contains(method) && !kind.contains(".")) {
        throw new ConfigException(
            method
                + " with a table, for which no built-in model supports it (expected other data, or"
                + " a model of your own): leave it out");
      }
    }
    if (!List.of("modn", "multimodn").contains(kind) && !kind.contains(".")) {
      throw new ConfigException(
          "estafette.model.kind = "
              + kind
              + " with a table, whose cells may be empty (expected modn, multimodn or a class)");
    }
    TableColumns columns =
        config.model().init().isEmpty()
            ? TableProvider.ofRun(Datasets.request(config, false, ReadProgress.NONE, notices))
            : ofInitialModel(config);
    return Settings.NONE.withDerived(
        SCHEMA, columns.json(false), "the columns that the model is made for");
  }

  /** Trained parameters mean something only for the columns and scales that they have seen. */
  private static TableColumns ofInitialModel(RunConfig config) throws UnreadableDataException {
    Path init = Path.of(config.model().init());
    Path file =
        Files.isDirectory(init)
            ? init.resolve(TableColumns.FILE)
            : init.resolveSibling(TableColumns.FILE);
    if (!Files.isRegularFile(file)) {
      throw new ConfigException(
          "there is no " + file + " (expected model.init in a checkpoint of a run on tables)");
    }
    TableColumns columns = Uncheck.get(() -> TableColumns.parse(Files.readString(file)));
    try {
      TableProvider.checkFit(columns, config.data().kind().values());
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          e.getMessage()
              + ": a run from trained weights keeps the columns in "
              + file
              + ", so start without --init to change them",
          e);
    }
    return columns;
  }

  @Override
  public Map<String, byte[]> files(RunConfig config) {
    String recorded = config.source().getString("estafette." + SCHEMA);
    return recorded.isEmpty()
        ? Map.of()
        : Map.of(
            TableColumns.FILE,
            TableColumns.parse(recorded).json(true).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void checkResume(RunConfig before, RunConfig now) {
    for (String name : SOURCES) {
      String key = "estafette.data.table." + name;
      if (!before.source().getAnyRef(key).equals(now.source().getAnyRef(key))) {
        throw new ConfigException(
            "--resume with another "
                + key
                + " (expected no change): the model was made for the run's columns, so start a"
                + " new run");
      }
    }
  }
}
