package org.estafette.format.data;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Scope;
import org.jspecify.annotations.Nullable;

/** The keys of {@code data.kind = "table"}. */
record TableOptions(OptionValues values) {
  static final Option<String> LABEL =
      Option.text("table.label", "", "The column that is predicted (docs/tables.md).");
  static final Option<List<String>> IGNORE = texts("ignore", "Columns to leave out.");
  static final Option<List<String>> CATEGORICAL =
      texts("categorical", "Columns of categories that look like numbers or identifiers.");
  static final Option<List<String>> MODALITIES =
      texts("modalities", "Groups of columns for multimodn, each as \"name=column,column\".");
  static final Option<List<String>> SITES =
      texts("sites", "Files in which `estafette data columns` has described other sites' tables.")
          .in(Scope.MACHINE);
  static final Option<List<String>> MISSING =
      texts("missing", "Further values that stand for an empty cell, such as -999.");
  static final Option<String> DECIMAL =
      Option.choice(
          "table.decimal",
          "auto",
          List.of("auto", "point", "comma"),
          "The decimal mark, point or comma, in columns whose numbers can be read both ways.");
  static final Option<String> SCHEMA =
      Option.text("table.schema", "", "The columns of all sites, which a run records for itself.")
          .in(Scope.RUN);

  private static Option<List<String>> texts(String name, String meaning) {
    return Option.list(
        "table." + name,
        "a list of strings, for example [\"a\", \"b\"]",
        given -> given instanceof String || given instanceof Number ? given.toString() : null,
        meaning);
  }

  String label() {
    return TableCells.tidy(values.get(LABEL));
  }

  List<String> ignore() {
    return values.get(IGNORE);
  }

  List<String> categorical() {
    return values.get(CATEGORICAL);
  }

  List<String> modalities() {
    return values.get(MODALITIES);
  }

  List<String> sites() {
    return values.get(SITES);
  }

  List<String> missing() {
    return values.get(MISSING);
  }

  /** Null if the file is to tell. */
  @Nullable DecimalMark decimal() {
    String word = values.get(DECIMAL);
    return word.equals("auto") ? null : DecimalMark.valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** Empty until a run has recorded it. */
  String schema() {
    return values.get(SCHEMA);
  }

  /** Null if it is to be recognised. */
  @Nullable Charset encoding() {
    return TextDecoder.charset(values.get(TextRequest.ENCODING));
  }
}
