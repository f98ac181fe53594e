package org.estafette.format.data.table;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Scope;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.data.file.TextDecoder;
import org.jspecify.annotations.Nullable;

/** The keys of {@code data.kind = "table"}. */
record TableOptions(OptionValues values) {
  public static final Option<String> LABEL =
      Option.text(
          "table.label", "", "The column that is predicted (extensions/tables-images/README.md).");
  public static final Option<List<String>> IGNORE = texts("ignore", "Columns to leave out.");
  public static final Option<List<String>> CATEGORICAL =
      texts("categorical", "Columns of categories that look like numbers or identifiers.");
  public static final Option<List<String>> MODALITIES =
      texts("modalities", "Groups of columns for multimodn, each as \"name=column,column\".");
  public static final Option<List<String>> SITES =
      texts("sites", "Files in which `estafette data columns` has described other sites' tables.")
          .in(Scope.MACHINE);
  public static final Option<List<String>> MISSING =
      texts("missing", "Further values that stand for an empty cell, such as -999.");
  public static final Option<String> DECIMAL =
      Option.choice(
          "table.decimal",
          "auto",
          List.of("auto", "point", "comma"),
          "The decimal mark, point or comma, in columns whose numbers can be read both ways.");
  public static final Option<String> SCHEMA =
      Option.text("table.schema", "", "The columns of all sites, which a run records for itself.")
          .in(Scope.RUN);

  private static Option<List<String>> texts(String name, String meaning) {
    return Option.list(
        "table." + name,
        "a list of strings, for example [\"a\", \"b\"]",
        given -> given instanceof String || given instanceof Number ? given.toString() : null,
        meaning);
  }

  public String label() {
    return TableCells.tidy(values.get(LABEL));
  }

  public List<String> ignore() {
    return values.get(IGNORE);
  }

  public List<String> categorical() {
    return values.get(CATEGORICAL);
  }

  public List<String> modalities() {
    return values.get(MODALITIES);
  }

  public List<String> sites() {
    return values.get(SITES);
  }

  List<String> missing() {
    return values.get(MISSING);
  }

  /** Null if the decimal mark is to be detected from the file. */
  @Nullable DecimalMark decimal() {
    String word = values.get(DECIMAL);
    return word.equals("auto") ? null : DecimalMark.valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** Empty until a run has recorded it. */
  public String schema() {
    return values.get(SCHEMA);
  }

  /** The encoding of a file without a byte-order mark. */
  Charset encoding() {
    return TextDecoder.charset(values.get(TextRequest.ENCODING));
  }
}
