package org.estafette.format.data.table;

import static org.estafette.format.chat.VisibleText.quoted;
import static org.estafette.format.data.file.Phrases.count;
import static org.estafette.format.data.table.TableCells.listed;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowProvider;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.format.data.FileProvider;
import org.estafette.format.data.SampleFile;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/** {@code data.kind = "table"}: labelled rows of numbers and categories, with empty cells. */
@AutoService(DatasetProvider.class)
public final class TableProvider implements RowProvider, FileProvider {
  public static final String KIND = "table";

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        KIND,
        "Rows with a label column, in CSV, TSV or Parquet (extensions/tables-images/README.md).",
        TextRequest.VALIDATION,
        TextRequest.ENCODING,
        TableOptions.LABEL,
        TableOptions.IGNORE,
        TableOptions.CATEGORICAL,
        TableOptions.MODALITIES,
        TableOptions.SITES,
        TableOptions.MISSING,
        TableOptions.DECIMAL,
        TableOptions.SCHEMA);
  }

  @Override
  public boolean usesWholeFiles(DatasetRequest request, Path path) {
    return false;
  }

  @Override
  public Dataset open(DatasetRequest request) {
    try {
      return SampleFile.isNamedBy(request) ? served(request) : read(request);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Dataset served(DatasetRequest request) throws IOException {
    TableSchema schema = TableColumns.parse(new TableOptions(request.values()).schema()).schema();
    return SampleFile.readRows(
        request,
        schema.width(),
        schema.classes().size(),
        (training, validation) -> dataset(request, schema, training, validation));
  }

  private static TableDataset dataset(
      DatasetRequest request, TableSchema schema, RowTable training, RowTable validation) {
    return TableDataset.of(
        schema, training, validation, request.shards(), request.partition(), request.seed());
  }

  private static TableDataset read(DatasetRequest request) throws UnreadableDataException {
    TableOptions options = new TableOptions(request.values());
    LabelledTable table = table(request.text("path", ""), options, notices(request));
    BitSet heldOut = heldOut(request, table);
    TableColumns run =
        options.schema().isEmpty()
            ? settle(table, heldOut, options, notices(request))
            : TableColumns.parse(options.schema());
    RowTable all = table.encode(run, !request.measuring());
    if (request.measuring()) {
      int shards = Math.min(request.shards(), all.rows());
      return TableDataset.of(run.schema(), all, all, shards, new Partition.Iid(), request.seed());
    }
    Path other = TextRequest.validationLocation(request);
    RowTable training = some(all, row -> !heldOut.get(row));
    if (training.rows() < request.shards()) {
      throw new UnreadableDataException(
          request.text("path"),
          Texts.format(
              "it has %s to train on (expected at least %s, one for each shard)",
              count(training.rows(), "row"), request.shards()));
    }
    RowTable validation =
        other == null
            ? some(all, heldOut::get)
            : new LabelledTable(other, options, notices(request)).encode(run, false);
    return dataset(request, run.schema(), training, validation);
  }

  /**
   * The columns of a new run: those of its own table, and those of the other sites.
   *
   * @throws IllegalArgumentException if the options do not fit them
   */
  public static TableColumns ofRun(DatasetRequest request) throws UnreadableDataException {
    TableOptions options = new TableOptions(request.values());
    LabelledTable table = table(request.text("path", ""), options, notices(request));
    return settle(table, heldOut(request, table), options, notices(request));
  }

  /**
   * Checks the options of a run that starts from a model with these columns.
   *
   * @throws IllegalArgumentException if they ask for others
   */
  public static void checkFit(TableColumns model, OptionValues values)
      throws UnreadableDataException {
    TableOptions options = new TableOptions(values);
    if (!options.label().isEmpty()
        && !TableCells.key(options.label()).equals(TableCells.key(model.label()))) {
      throw new IllegalArgumentException(
          "--label is " + quoted(options.label()) + " (expected " + quoted(model.label()) + ")");
    }
    List<String> groups = options.modalities();
    if (!groups.isEmpty()
        && !model
            .withModalities(groups)
            .schema()
            .modalities()
            .equals(model.schema().modalities())) {
      throw new IllegalArgumentException(
          Texts.format(
              "--modality is %s (expected %s)",
              listed(groups), model.modalities().isEmpty() ? "none" : listed(model.modalities())));
    }
    for (String name : options.categorical()) {
      boolean categorical = model.column(name) != null && !model.isNumeric(name);
      Require.argument(
          categorical || TableCells.find(options.ignore(), name) >= 0,
          "--categorical names %s (expected one of the model's categorical columns)",
          quoted(name));
    }
    for (String file : options.sites()) {
      try {
        checkFit(model, site(file).without(options.ignore()).without(model.leftOut()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("--site " + file + ": " + e.getMessage(), e);
      }
    }
  }

  private static void checkFit(TableColumns model, TableColumns site) {
    TableColumns both = model.with(site);
    List<String> more = new ArrayList<>();
    if (!model.classes().containsAll(site.classes())) {
      more.add(model.label());
    }
    for (TableColumns.Column column : both.columns()) {
      TableColumns.Column known = model.column(column.name());
      if (known == null || !Objects.equals(known.categories(), column.categories())) {
        more.add(column.name());
      }
    }
    Require.argument(
        more.isEmpty(),
        "%s is new, or has new values (expected only the model's columns, categories and classes)",
        listed(more));
  }

  /**
   * The columns of a site's table.
   *
   * @param values of the options in {@link #methodInfo}
   */
  public static TableColumns ofSite(String path, OptionValues values, Consumer<Notice> notices)
      throws UnreadableDataException {
    TableOptions options = new TableOptions(values);
    LabelledTable table = table(path, options, notices);
    TableColumns columns = table.describe(_ -> true);
    checkNamed(options, table.names());
    return columns;
  }

  private static LabelledTable table(String path, TableOptions options, Consumer<Notice> notices)
      throws UnreadableDataException {
    Require.argument(
        !path.isEmpty() && !options.label().isEmpty(),
        "a table needs its file and the column to predict (expected --data FILE --label COLUMN)");
    if (DataSetName.of(path) != null) {
      throw new UnreadableDataException(
          path,
          "there is no such file, and only text and chats come from the Hub by name (expected the"
              + " table's file); download it first");
    }
    return new LabelledTable(Path.of(path), options, notices);
  }

  private static BitSet heldOut(DatasetRequest request, LabelledTable table) {
    return TextRequest.validationLocation(request) == null
        ? table.heldOut(TextRequest.share(request))
        : new BitSet();
  }

  private static TableColumns settle(
      LabelledTable table, BitSet heldOut, TableOptions options, Consumer<Notice> notices)
      throws UnreadableDataException {
    TableColumns all = table.describe(row -> !heldOut.get(row));
    List<String> names = new ArrayList<>(table.names());
    for (String file : options.sites()) {
      try {
        TableColumns site = site(file);
        List<String> lost = new ArrayList<>(all.names());
        lost.addAll(site.names());
        names.addAll(site.names());
        names.addAll(site.leftOut());
        all = all.with(site).without(options.ignore());
        List<String> kept = all.names();
        lost.removeIf(name -> TableCells.find(kept, name) >= 0);
        if (!lost.isEmpty()) {
          notices.accept(
              Notice.of(
                  Label.LEFT_OUT, listed(lost) + " (at every site, because one leaves it out)"));
        }
      } catch (IllegalArgumentException e) {
        throw new UnreadableDataException(file, 0, String.valueOf(e.getMessage()), e);
      }
    }
    checkNamed(options, names);
    all = all.withModalities(options.modalities());
    all.schema(); // Says what is wrong before the columns are recorded.
    int size = all.json(false).getBytes(StandardCharsets.UTF_8).length;
    if (size > TableColumns.MAX_BYTES) {
      throw new IllegalArgumentException(
          Texts.format(
              "describing %s and their categories takes %s (expected at most 64 KiB): leave some"
                  + " out with --ignore",
              count(all.columns().size(), "column"), count(size, "byte")));
    }
    return all;
  }

  private static TableColumns site(String file) throws UnreadableDataException {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      // Indented, and in the UTF-16 of PowerShell, it is several times as long as in a run.
      return TableColumns.parse(UnicodeText.decode(in.readNBytes(16 * TableColumns.MAX_BYTES)));
    } catch (IOException e) {
      throw UnreadableDataException.wrap(file, 0, e);
    }
  }

  /** A mistyped name would leave a column in that was meant to stay out. */
  private static void checkNamed(TableOptions options, List<String> names) {
    for (List<String> named : List.of(options.ignore(), options.categorical())) {
      for (String name : named) {
        if (TableCells.find(names.stream().distinct().toList(), name) < 0) {
          throw new IllegalArgumentException(
              Texts.format(
                  "there is no column %s for --ignore or --categorical (expected one of %s)",
                  quoted(name), listed(names)));
        }
      }
    }
  }

  private static RowTable some(RowTable all, IntPredicate chosen) {
    int[] rows = IntStream.range(0, all.rows()).filter(chosen).toArray();
    int width = all.width();
    float[] features = new float[rows.length * width];
    int[] labels = new int[rows.length];
    for (int i = 0; i < rows.length; i++) {
      System.arraycopy(all.features(), rows[i] * width, features, i * width, width);
      labels[i] = all.labels()[rows[i]];
    }
    return new RowTable(width, features, labels, labels);
  }

  private static Consumer<Notice> notices(DatasetRequest request) {
    return Notices.asLines(request.notices());
  }
}
