package org.estafette.format.data.chat;

import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The type that Hugging Face's {@code datasets} infers for a column of CSV or JSON, or for a part
 * of one.
 */
final class ColumnType {
  /** The cells that pandas takes for missing. */
  private static final Set<String> MISSING =
      Set.of(
          "",
          "#N/A",
          "#N/A N/A",
          "#NA",
          "-1.#IND",
          "-1.#QNAN",
          "-NaN",
          "-nan",
          "1.#IND",
          "1.#QNAN",
          "<NA>",
          "N/A",
          "NA",
          "NULL",
          "NaN",
          "None",
          "n/a",
          "nan",
          "null");

  private static final Pattern WHOLE = Pattern.compile("[+-]?\\d++");
  private static final Pattern REAL =
      Pattern.compile("(?i)[+-]?(?:(?:\\d++\\.?\\d*+|\\.\\d++)(?:e[+-]?\\d++)?|inf|infinity)");
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d)?)(Z|[+-]\\d\\d:\\d\\d)?)?");

  private enum Kind {
    WHOLE,
    REAL,
    TRUTH,
    TIME,
    LIST,
    OBJECT,
    /** Texts, and values of several kinds, which all stay as they are. */
    OTHER
  }

  /** Whether the values are the cells of a CSV file. */
  private final boolean cells;

  /** The fields of objects, or the elements of lists under an empty name. */
  private final Map<Object, ColumnType> parts = new HashMap<>();

  private @Nullable Kind kind;
  private boolean hasMissingCells;
  private boolean hasWholeNumbers;

  ColumnType(boolean cells) {
    this.cells = cells;
  }

  void add(@Nullable Object value) {
    if (value == null || isMissingCell(value)) {
      hasMissingCells |= cells;
      return;
    }
    if (kind == Kind.OTHER) {
      return;
    }
    Kind own = cells ? ofCell(value.toString()) : ofJson(value);
    hasWholeNumbers |= own == Kind.WHOLE;
    kind =
        kind == null || kind == own
            ? own
            : isNumber(kind) && isNumber(own) ? Kind.REAL : Kind.OTHER;
    if (kind == Kind.OTHER) {
      parts.clear();
    } else if (value instanceof List<?> list) {
      list.forEach(part("")::add);
    } else if (value instanceof Map<?, ?> map) {
      map.forEach((name, each) -> part(name).add(each));
    }
  }

  private ColumnType part(Object name) {
    return parts.computeIfAbsent(name, _ -> new ColumnType(false));
  }

  private boolean isMissingCell(Object value) {
    return cells && MISSING.contains(value.toString());
  }

  private static boolean isNumber(Kind kind) {
    return kind == Kind.WHOLE || kind == Kind.REAL;
  }

  private static Kind ofCell(String cell) {
    String bare = cell.strip();
    if (WHOLE.matcher(bare).matches()) {
      return bare.length() < 40 && new BigInteger(bare).bitLength() <= Long.SIZE
          ? Kind.WHOLE
          : Kind.OTHER;
    }
    if (cell.equalsIgnoreCase("true") || cell.equalsIgnoreCase("false")) {
      return Kind.TRUTH;
    }
    return REAL.matcher(bare).matches() ? Kind.REAL : Kind.OTHER;
  }

  private Kind ofJson(Object value) {
    return switch (value) {
      case Double _ -> Kind.REAL;
      case Number _ -> Kind.WHOLE;
      case String text when time(text) != null -> Kind.TIME;
      case List<?> _ -> Kind.LIST;
      case Map<?, ?> map when kind == null || parts.keySet().equals(map.keySet()) -> Kind.OBJECT;
      default -> Kind.OTHER;
    };
  }

  private static @Nullable LocalDateTime time(String text) {
    Matcher found = TIME.matcher(text);
    if (!found.matches()) {
      return null;
    }
    String full =
        found.group(1)
            + "T"
            + Objects.toString(found.group(2), "00:00")
            + Objects.toString(found.group(3), "Z");
    try {
      return LocalDateTime.ofInstant(OffsetDateTime.parse(full).toInstant(), ZoneOffset.UTC);
    } catch (DateTimeParseException e) {
      return null;
    }
  }

  boolean converts() {
    return cells
        ? hasMissingCells || kind != Kind.OTHER
        : kind == Kind.TIME
            || (kind == Kind.REAL && hasWholeNumbers)
            || parts.values().stream().anyMatch(ColumnType::converts);
  }

  /** Converts one of the values that were added to the type of the whole column. */
  @Nullable Object convert(@Nullable Object value) {
    if (value == null || isMissingCell(value)) {
      return null;
    }
    if (kind == null || !converts()) {
      return value;
    }
    return switch (kind) {
      // In pandas, a missing cell is NaN, which only a column of floats can hold.
      case WHOLE -> hasMissingCells ? real(value) : new BigInteger(value.toString().strip());
      case REAL -> real(value);
      case TRUTH -> Boolean.valueOf(value.toString());
      case TIME -> time(value.toString());
      case LIST -> ((List<?>) value).stream().map(part("")::convert).toList();
      case OBJECT -> {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
        ((Map<?, ?>) value).forEach((name, each) -> fields.put(name, part(name).convert(each)));
        yield fields;
      }
      case OTHER -> value;
    };
  }

  private static Double real(Object value) {
    return Double.valueOf(value.toString().replaceFirst("(?i)inf(inity)?", "Infinity"));
  }
}
