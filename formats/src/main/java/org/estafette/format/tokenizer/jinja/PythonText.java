package org.estafette.format.tokenizer.jinja;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Writes values as Python's {@code repr} does. */
final class PythonText {
  private PythonText() {}

  static String of(@Nullable Object value) {
    return switch (value) {
      case null -> "None";
      case Boolean b -> b ? "True" : "False";
      case Double d -> number(d);
      case Number n -> n.toString();
      case String s -> quoted(s);
      case Markup m -> "Markup(" + quoted(m.text()) + ")";
      case Undefined u -> "Undefined";
      case Tuple t -> "(" + joined(t) + (t.size() == 1 ? ",)" : ")");
      case List<?> l -> "[" + joined(l) + "]";
      case CollectionView v when !v.isRange() -> v.name() + "(" + of(v.elements()) + ")";
      case Map<?, ?> m ->
          m.entrySet().stream()
              .map(e -> of(e.getKey()) + ": " + of(e.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      default -> throw Values.typeError("something that can be written", value);
    };
  }

  private static String joined(List<?> elements) {
    return elements.stream().map(PythonText::of).collect(Collectors.joining(", "));
  }

  private static String number(double value) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
    }
    if (value == 0) {
      return Double.toString(value);
    }
    BigDecimal shortest = BigDecimal.valueOf(value).stripTrailingZeros();
    int exponent = shortest.precision() - shortest.scale() - 1;
    if (exponent < -4 || exponent >= 16) {
      return shortest.movePointLeft(exponent).stripTrailingZeros().toPlainString()
          + Texts.format("e%+03d", exponent);
    }
    return shortest.toPlainString() + (shortest.scale() > 0 ? "" : ".0");
  }

  private static String quoted(String text) {
    char quote = text.contains("'") && !text.contains("\"") ? '"' : '\'';
    StringBuilder out = new StringBuilder().append(quote);
    text.codePoints().forEach(c -> out.append(c == quote ? "\\" + quote : escaped(c)));
    return out.append(quote).toString();
  }

  private static String escaped(int c) {
    int known = "\\\n\r\t".indexOf(c);
    if (known >= 0) {
      return "\\" + "\\nrt".charAt(known);
    }
    return c == ' ' || isVisible(c)
        ? Character.toString(c)
        : String.format(
            Locale.ROOT, c < 0x100 ? "\\x%02x" : c < 0x10000 ? "\\u%04x" : "\\U%08x", c);
  }

  private static boolean isVisible(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED ->
          false;
      default -> !Character.isSpaceChar(c);
    };
  }
}
