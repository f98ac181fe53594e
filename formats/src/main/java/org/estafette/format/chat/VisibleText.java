package org.estafette.format.chat;

import java.util.Collection;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;

/** Writes text from data files so that it cannot steer a terminal. */
public final class VisibleText {
  private static final int MAX_QUOTED = 40;
  private static final int MAX_LISTED = 20;

  private VisibleText() {}

  /** The text with escapes for control characters, and for those that reorder text. */
  public static String of(String text) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          boolean reorders = (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
          if (Character.isISOControl(c) || reorders) {
            out.append(Texts.format("\\u%04x", (int) c));
          } else {
            out.append(c);
          }
        }
      }
    }
    return out.toString();
  }

  /** The message of a failure, which may come from another machine. */
  public static String messageOf(Exception failure) {
    String message = failure.getMessage();
    return of(message == null ? failure.getClass().getSimpleName() : message);
  }

  /** The beginning of a text, in quotes. */
  public static String quoted(String text) {
    return '"'
        + of(text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "..." : text)
        + '"';
  }

  /** The first names, in quotes. */
  public static String listed(Collection<String> names) {
    return names.stream()
            .limit(MAX_LISTED)
            .map(VisibleText::quoted)
            .collect(Collectors.joining(", "))
        + (names.size() > MAX_LISTED ? " and more" : "");
  }

  /** Neither a formula for a spreadsheet, nor an escape for a terminal. */
  public static String inSpreadsheet(String cell, Predicate<String> isNumber) {
    boolean formula =
        cell.length() > 1 && "=+-@".indexOf(cell.charAt(0)) >= 0 && !isNumber.test(cell);
    return (formula ? "'" : "") + of(cell);
  }
}
