package org.estafette.format.data.table;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The two ways to write a number. {@code NumberFormat} cannot tell them apart, because it accepts
 * separators of thousands in any place.
 */
enum DecimalMark {
  POINT('.', ','),
  COMMA(',', '.');

  private static final Pattern CURRENCY = Pattern.compile(" ?\\p{Sc} ?");

  private final char mark;
  private final Pattern number;

  DecimalMark(char mark, char thousands) {
    this.mark = mark;
    String group = "[" + thousands + " '’]";
    // The second form is that of India: 12,34,567.
    String whole =
        "[1-9]\\d{0,2}(?:_\\d{3}){1,9}|[1-9]\\d?(?:_\\d\\d){1,9}_\\d{3}|\\d*".replace("_", group);
    this.number =
        Pattern.compile("([+-]?)(" + whole + ")(?:[" + mark + "](\\d*))?([eE][+-]?\\d+)?");
  }

  /** The number in a cell, which may have a currency or be a percentage; NaN if there is none. */
  double parse(String cell) {
    // Nearly all cells are plain, and patterns would take most of the time that reading does.
    int at = plainMark(cell);
    if (at == cell.length() || (at >= 0 && cell.charAt(at) == mark)) {
      return Double.parseDouble(cell.replace(mark, '.'));
    }
    if (at >= 0 && cell.length() - at != 4) {
      return Double.NaN;
    }
    Matcher parts = number.matcher(cell);
    if (parts.matches()) {
      return value(parts);
    }
    String bare = CURRENCY.matcher(cell).replaceFirst("").replace('\u2212', '-');
    if (bare.startsWith("(") && bare.endsWith(")")) { // As accountants write a negative number.
      bare = "-" + bare.substring(1, bare.length() - 1);
    } else if (bare.endsWith("-")) {
      bare = "-" + bare.substring(0, bare.length() - 1);
    }
    boolean percent = bare.endsWith("%");
    parts = number.matcher(percent ? bare.substring(0, bare.length() - 1).strip() : bare);
    return parts.matches() ? value(parts) / (percent ? 100 : 1) : Double.NaN;
  }

  /** For a short -12.5 or 12,5 the place of the mark, for 12 the length, and otherwise −1. */
  private static int plainMark(String cell) {
    int at = cell.length();
    int first = cell.startsWith("-") ? 1 : 0;
    for (int i = first; i < cell.length(); i++) {
      char c = cell.charAt(i);
      if ((c == '.' || c == ',') && i > first && at == cell.length()) {
        at = i;
      } else if (c < '0' || c > '9') {
        return -1;
      }
    }
    return cell.length() > first && cell.length() < 30 ? at : -1;
  }

  private static double value(Matcher parts) {
    StringBuilder digits = new StringBuilder();
    parts.group(2).chars().filter(Character::isDigit).forEach(c -> digits.append((char) c));
    String fraction = parts.group(3) == null ? "" : parts.group(3);
    if (digits.isEmpty() && fraction.isEmpty()) {
      return Double.NaN;
    }
    String exponent = parts.group(4) == null ? "" : parts.group(4);
    double value = Double.parseDouble(parts.group(1) + digits + "." + fraction + exponent);
    // Squares of larger numbers would overflow, and nobody measures them.
    return Math.abs(value) <= Float.MAX_VALUE ? value : Double.NaN;
  }

  static boolean isNumber(String cell) {
    return !Double.isNaN(POINT.parse(cell)) || !Double.isNaN(COMMA.parse(cell));
  }

  /** Rewrites a number that has a decimal point. */
  String spell(String withPoint) {
    return withPoint.replace('.', mark);
  }
}
