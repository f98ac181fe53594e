package org.estafette.format.data.table;

import static org.estafette.format.chat.VisibleText.quoted;
import static org.estafette.format.data.file.Phrases.count;
import static org.estafette.format.data.table.TableCells.listed;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.table.TableCells.Row;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;

/** Turns the cells of a table into the rows that a run's model reads. */
final class RowEncoder {
  private static final int MAX_FEATURES = 100_000_000;

  /** One mistyped number must not overflow a model; in standard deviations. */
  private static final double FARTHEST = 100;

  private static final String ANNOUNCE =
      "start a new run with --site and what `estafette data columns` prints for this file";

  private final TableColumns run;
  private final TableSchema schema;
  private final CellValues values;
  private final TableCells table;
  private final TableOptions options;
  private final boolean training;
  private final Consumer<Notice> notices;

  /**
   * @param training whether the model learns from the rows, so that an unknown column or category
   *     is refused; otherwise it is named and passed over
   */
  RowEncoder(
      TableColumns run,
      CellValues values,
      TableOptions options,
      boolean training,
      Consumer<Notice> notices) {
    this.run = run;
    this.schema = run.schema();
    this.values = values;
    this.table = values.table();
    this.options = options;
    this.training = training;
    this.notices = notices;
  }

  /** The features of all rows, row-major. */
  float[] features() throws UnreadableDataException {
    long size = (long) table.rows().size() * schema.width();
    if (size > MAX_FEATURES) {
      throw new UnreadableDataException(
          table.file(),
          Texts.format(
              "its rows take %s, one for each category (expected at most %s): use fewer rows, or"
                  + " --ignore columns with many categories",
              count(size, "number"), count(MAX_FEATURES, "number")));
    }
    float[] features = new float[(int) size];
    Arrays.fill(features, Float.NaN);
    List<String> names = run.names();
    List<String> absent = new ArrayList<>(names);
    List<String> unknown = new ArrayList<>();
    ColumnSurvey survey = new ColumnSurvey(values, options);
    int label = TableCells.find(table.names(), run.label());
    for (int c = 0; c < table.names().size(); c++) {
      String name = table.names().get(c);
      int column = TableCells.find(names, name);
      if (c == label || TableCells.find(options.ignore(), name) >= 0) {
        continue;
      }
      if (column >= 0 && TableCells.find(table.names(), names.get(column)) == c) {
        absent.remove(names.get(column));
        encode(c, column, features);
      } else if (TableCells.find(run.leftOut(), name) < 0) {
        String reason = survey.whyLeftOut(c);
        if (reason.isEmpty()) {
          unknown.add(name);
        } else if (!name.isEmpty() && !reason.equals(ColumnSurvey.EMPTY)) {
          notices.accept(Notice.of(Label.LEFT_OUT, quoted(name) + " (" + reason + ")"));
        }
      }
    }
    report(absent, unknown);
    return features;
  }

  private void report(List<String> absent, List<String> unknown) throws UnreadableDataException {
    if (absent.size() == schema.columns().size()) {
      throw new UnreadableDataException(
          table.file(),
          "it has none of the run's columns (expected some of " + listed(absent) + ")");
    }
    if (training && !unknown.isEmpty()) {
      throw new UnreadableDataException(
          table.file(),
          Texts.format(
              "the run has no column %s (expected some of %s): rename it, leave it out with"
                  + " --ignore, or %s",
              listed(unknown), listed(run.names()), ANNOUNCE));
    }
    if (!unknown.isEmpty()) {
      notices.accept(Notice.of(Label.LEFT_OUT, listed(unknown) + " (not known to the model)"));
    }
    for (String name : options.ignore()) {
      if (training
          && TableCells.find(table.names(), name) < 0
          && TableCells.find(run.leftOut(), name) < 0) {
        notices.accept(
            Notice.caution(table.shortName() + " has no column " + quoted(name) + " to ignore"));
      }
    }
    if (!absent.isEmpty()) {
      notices.accept(
          Notice.note(table.shortName() + " lacks " + listed(absent) + "; the model does without"));
    }
  }

  private void encode(int from, int column, float[] features) throws UnreadableDataException {
    TableSchema.Column known = schema.columns().get(column);
    if (known.isNumeric()) {
      double[] numbers = values.numbers(from);
      int far = 0;
      for (int row = 0; row < numbers.length; row++) {
        double standard = (numbers[row] - known.mean()) / known.deviation();
        far += Math.abs(standard) > FARTHEST ? 1 : 0;
        features[row * schema.width() + schema.offset(column)] =
            (float) Math.clamp(standard, -FARTHEST, FARTHEST);
      }
      if (far > 0) {
        notices.accept(
            Notice.caution(
                Texts.format(
                    "%s has %s more than 100 deviations from the run's mean, and cut off there;"
                        + " check the unit",
                    quoted(known.name()), count(far, "number"))));
      }
      return;
    }
    Map<String, Integer> places = places(known.categories());
    Set<String> unseen = new TreeSet<>();
    for (int row = 0; row < table.rows().size(); row++) {
      String category = values.category(table.rows().get(row).get(from));
      Integer place = category == null ? null : places.get(category);
      if (place != null) {
        int at = row * schema.width() + schema.offset(column);
        Arrays.fill(features, at, at + known.width(), 0);
        features[at + place] = 1;
      } else if (category != null && training) {
        throw unknown(table.rows().get(row), from, known.categories());
      } else if (category != null) {
        unseen.add(category);
      }
    }
    if (!unseen.isEmpty()) {
      notices.accept(
          Notice.caution(
              Texts.format(
                  "the model has not seen %s in %s, so those cells count as empty",
                  listed(unseen), quoted(known.name()))));
    }
  }

  /** The class of each row, all of which must have a label in that column. */
  int[] labels(int column) throws UnreadableDataException {
    Map<String, Integer> places = places(schema.classes());
    int[] labels = new int[table.rows().size()];
    for (int i = 0; i < labels.length; i++) {
      Row row = table.rows().get(i);
      Integer place = places.get(values.category(row.get(column)));
      if (place == null) {
        throw unknown(row, column, schema.classes());
      }
      labels[i] = place;
    }
    return labels;
  }

  private static Map<String, Integer> places(List<String> names) {
    Map<String, Integer> places = new HashMap<>();
    names.forEach(name -> places.put(name, places.size()));
    return places;
  }

  private UnreadableDataException unknown(Row row, int column, List<String> known) {
    return table.refusal(
        row,
        column,
        Texts.format(
            " (expected one of %s, which the run knows): correct it%s",
            listed(known), training ? ", or " + ANNOUNCE : ""));
  }
}
