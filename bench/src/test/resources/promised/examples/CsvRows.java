package org.example;

import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.RowDataset;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.data.UnicodeText;

/**
 * A CSV file with a header, as spreadsheets save it: one column of classes (numbers or words), all
 * others numbers, which are brought to mean 0 and deviation 1. A fifth of the rows, drawn by the
 * seed, is kept for validation.
 */
public final class CsvRows implements DatasetProvider {
  /** Semicolons and decimal commas go together. */
  private static final char[] SEPARATORS = {',', ';', '\t', '|'};

  /** Rows below the header, and the character between their cells. */
  private record Table(List<String> header, int label, List<List<String>> rows, char separator) {}

  @Override
  public Dataset open(DatasetRequest request) {
    Path file = Path.of(request.text("path"));
    Table table = read(file, request.text("label"));
    List<Integer> columns =
        IntStream.range(0, table.header().size())
            .filter(c -> c != table.label() && !table.header().get(c).isEmpty())
            .boxed()
            .toList();
    double share = request.number("validation", 0.2);
    SplittableRandom random = new SplittableRandom(request.seed());
    Rows training = new Rows(columns.size());
    Rows validation = new Rows(columns.size());
    List<String> classes = new ArrayList<>();
    for (List<String> row : table.rows()) {
      if (row.size() < table.header().size()) {
        throw new IllegalArgumentException(
            "%s: %d cells in %s (expected %d)"
                .formatted(file, row.size(), row, table.header().size()));
      }
      String named = row.get(table.label()).toLowerCase(Locale.ROOT);
      if (!classes.contains(named)) {
        classes.add(named);
      }
      float[] features = new float[columns.size()];
      for (int i = 0; i < features.length; i++) {
        features[i] = number(row.get(columns.get(i)), table.separator(), file, row);
      }
      (random.nextDouble() < share ? validation : training).add(features, classes.indexOf(named));
    }
    if (classes.size() < 2) {
      throw new IllegalArgumentException(
          "%s: column %s has the classes %s (expected two at least)"
              .formatted(file, request.text("label"), classes));
    }
    request.notices().accept(table.rows().size() + " rows of the classes " + classes);
    scale(training, validation);
    RowTable measured = validation.table();
    return RowDataset.of(
        training.table(),
        measured,
        measured.rows(),
        request.shards(),
        Partition.named("iid", 1),
        request.seed(),
        request.seed());
  }

  /** The header is the first row with the label's column: exports write titles above it. */
  private static Table read(Path file, String label) {
    try {
      String text = UnicodeText.of(Files.readAllBytes(file));
      for (char separator : SEPARATORS) {
        List<List<String>> rows = rows(Normalizer.normalize(text, Normalizer.Form.NFC), separator);
        for (int i = 0; i < rows.size(); i++) {
          List<String> header = rows.get(i);
          for (int c = 0; c < header.size() && header.size() > 1; c++) {
            if (header.get(c).equalsIgnoreCase(label)) {
              return new Table(header, c, rows.subList(i + 1, rows.size()), separator);
            }
          }
        }
      }
      throw new IllegalArgumentException(
          "label=%s (expected a column of %s, which begins: %s)"
              .formatted(label, file, text.lines().findFirst().orElse("")));
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static List<List<String>> rows(String text, char separator) throws IOException {
    List<List<String>> rows =
        new CsvMapper()
            .readerForListOf(String.class)
            .with(CsvParser.Feature.WRAP_AS_ARRAY)
            .with(CsvParser.Feature.TRIM_SPACES)
            .with(CsvSchema.emptySchema().withColumnSeparator(separator))
            .<List<String>>readValues(text)
            .readAll();
    return rows.stream().filter(row -> !row.stream().allMatch(String::isBlank)).toList();
  }

  private static float number(String cell, char separator, Path file, List<String> row) {
    try {
      float value = Float.parseFloat(separator == ',' ? cell : cell.replace(',', '.'));
      if (Float.isFinite(value)) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new IllegalArgumentException("%s: '%s' is no number, in %s".formatted(file, cell, row));
  }

  /** Uses statistics of the training rows only, so that validation data does not leak. */
  private static void scale(Rows training, Rows validation) {
    for (int c = 0; c < training.width; c++) {
      int column = c;
      double mean = training.rows.stream().mapToDouble(r -> r[column]).average().orElse(0);
      double variance =
          training.rows.stream()
              .mapToDouble(r -> Math.pow(r[column] - mean, 2))
              .average()
              .orElse(0);
      double deviation = variance > 0 ? Math.sqrt(variance) : 1;
      for (Rows rows : List.of(training, validation)) {
        rows.rows.forEach(r -> r[column] = (float) ((r[column] - mean) / deviation));
      }
    }
  }

  private static final class Rows {
    final int width;
    final List<float[]> rows = new ArrayList<>();
    final List<Integer> labels = new ArrayList<>();

    Rows(int width) {
      this.width = width;
    }

    void add(float[] features, int classNumber) {
      rows.add(features);
      labels.add(classNumber);
    }

    RowTable table() {
      float[] features = new float[rows.size() * width];
      for (int r = 0; r < rows.size(); r++) {
        System.arraycopy(rows.get(r), 0, features, r * width, width);
      }
      int[] classes = labels.stream().mapToInt(Integer::intValue).toArray();
      return new RowTable(width, features, classes, classes);
    }
  }
}
