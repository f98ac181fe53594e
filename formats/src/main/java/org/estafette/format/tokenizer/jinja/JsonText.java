package org.estafette.format.tokenizer.jinja;

import java.util.List;
import java.util.Map;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Writes values as Python's {@code json.dumps} does, which is transformers' {@code tojson}. */
final class JsonText {
  private final boolean ascii;
  private final boolean sorted;

  /** The indentation of each level; null for a single line. */
  private final @Nullable String indent;

  private final String comma;
  private final String colon;

  JsonText(Arguments arguments) {
    this.ascii = arguments.flag("ensure_ascii");
    this.sorted = arguments.flag("sort_keys");
    Object width = arguments.get("indent", null);
    this.indent = width == null ? null : Strings.margin(width);
    Object given = arguments.get("separators", null);
    List<?> separators =
        given == null ? List.of(indent == null ? ", " : ",", ": ") : Values.elements(given);
    if (separators.size() != 2) {
      throw Values.typeError("two separators", given);
    }
    this.comma = Values.string(separators.get(0));
    this.colon = Values.string(separators.get(1));
  }

  String write(@Nullable Object value) {
    return write(value, 0);
  }

  private String write(@Nullable Object value, int level) {
    return switch (Values.plain(value)) {
      case null -> "null";
      case Boolean b -> b.toString();
      case Double d when !Double.isFinite(d) -> d.toString();
      case Number n -> PythonText.of(n);
      case String s -> quoted(s);
      case List<?> l -> joined("[", l.stream().map(e -> write(e, level + 1)).toList(), "]", level);
      case Map<?, ?> m -> joined("{", entries(m, level + 1), "}", level);
      default -> throw Values.typeError("something that JSON can hold", value);
    };
  }

  private List<String> entries(Map<?, ?> map, int level) {
    List<@Nullable Object> keys = Values.elements(map);
    if (sorted) {
      keys.sort(Values::order);
    }
    return keys.stream()
        .map(key ->
            quoted(key instanceof String s ? s : write(key)) + colon + write(map.get(key), level))
        .toList();
  }

  private String joined(String open, List<String> parts, String close, int level) {
    if (indent == null || parts.isEmpty()) {
      return open + String.join(comma, parts) + close;
    }
    String line = "\n" + indent.repeat(level);
    return open + line + indent + String.join(comma + line + indent, parts) + line + close;
  }

  private String quoted(String text) {
    StringBuilder out = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int known = "\"\\\n\r\t\b\f".indexOf(c);
      if (known >= 0) {
        out.append('\\').append("\"\\nrtbf".charAt(known));
      } else if (c < ' ' || (ascii && c > '~')) {
        out.append(Texts.format("\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }
}
