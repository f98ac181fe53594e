package org.estafette.format.data.table;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/**
 * A table whose rows a model is to label, and which is written again with the predictions.
 *
 * <p>The result has the separator and decimal mark of the file, so that the same spreadsheet opens
 * it. A text that a spreadsheet would run as a formula gets an apostrophe in front.
 */
public final class PredictionTable {
  private final TableColumns run;
  private final CellValues values;
  private final float[] features;

  /**
   * Reads the file. Its columns are matched by name; what the model does not know is named in a
   * notice and passed over.
   *
   * @param options of {@code TableProvider}
   */
  public PredictionTable(
      Path file, TableColumns run, OptionValues options, Consumer<Notice> notices)
      throws UnreadableDataException {
    TableOptions given = new TableOptions(options);
    this.run = run;
    TableReader reader = new TableReader(file, run.names(), run::isNumeric, notices);
    this.values = new CellValues(reader.read(given.encoding()), given);
    this.features = new RowEncoder(run, values, given, false, notices).features();
  }

  public int rows() {
    return values.table().rows().size();
  }

  /** The features of all rows, row-major; not a copy. */
  public float[] features() {
    return features;
  }

  /**
   * Writes the rows as CSV, each followed by its most likely class and the probabilities of all.
   * Separator and decimal mark are the file's own, so that the same spreadsheet opens the result.
   *
   * @param probabilities rows × classes
   * @param out is flushed, but not closed
   */
  public void write(float[] probabilities, Writer out) throws IOException {
    TableCells table = values.table();
    char separator = table.separator() == TableCells.TYPED ? ',' : table.separator();
    DecimalMark mark = values.usualMark();
    int classes = run.classes().size();
    try (CsvGenerator csv = new CsvFactory().createGenerator(out)) {
      csv.disable(CsvGenerator.Feature.ALWAYS_QUOTE_STRINGS)
          .enable(CsvGenerator.Feature.STRICT_CHECK_FOR_QUOTING)
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
          .setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
      List<String> header = new ArrayList<>(table.names());
      add("predicted_" + run.label(), header);
      run.classes().forEach(name -> add("probability_" + name, header));
      write(header, csv);
      for (int row = 0; row < rows(); row++) {
        List<String> cells =
            new ArrayList<>(table.rows().get(row).cells().subList(0, table.names().size()));
        int best = 0;
        for (int c = 0; c < classes; c++) {
          float p = probabilities[row * classes + c];
          best = p > probabilities[row * classes + best] ? c : best;
          cells.add(mark.spell(Texts.format("%.4f", p)));
        }
        cells.add(table.names().size(), run.classes().get(best));
        write(cells, csv);
      }
    }
    out.flush();
  }

  /** The file may hold earlier predictions. */
  private static void add(String name, List<String> header) {
    String unique = name;
    for (int n = 2; header.contains(unique); n++) {
      unique = name + "_" + n;
    }
    header.add(unique);
  }

  private static void write(List<String> cells, CsvGenerator csv) throws IOException {
    csv.writeStartArray();
    for (String cell : cells) {
      String safe = VisibleText.inSpreadsheet(cell, DecimalMark::isNumber);
      // A spreadsheet may split at another separator than ours, and find a formula behind it.
      csv.configure(CsvGenerator.Feature.ALWAYS_QUOTE_STRINGS, safe.matches(".*[,;|] ?[=+@-].*"));
      csv.writeString(safe);
    }
    csv.writeEndArray();
  }
}
