package org.estafette.format.chat;

import java.util.HexFormat;
import java.util.Map;

/** Lists and dictionaries as Python prints them, which is how pandas writes them into cells. */
final class PythonLiteral {
  private static final Map<String, String> WORDS =
      Map.of("None", "null", "nan", "null", "True", "true", "False", "false");

  /** What NumPy writes around a list. */
  private static final String ARRAY = "array(";

  private static final String ARRAY_END = "dtype=object)";

  private PythonLiteral() {}

  /**
   * Translates a Python literal to JSON. Strings may have either kind of quotes; any other text
   * gives invalid JSON.
   */
  static String toJson(String python) {
    StringBuilder json = new StringBuilder();
    for (int i = 0; i < python.length(); ) {
      char c = python.charAt(i);
      if (c == '\'' || c == '"') {
        i = string(python, i, json);
      } else if (python.startsWith(ARRAY, i)) {
        i += ARRAY.length();
      } else if (python.startsWith(ARRAY_END, i)) {
        json.setLength(Math.max(0, json.length() - 1)); // The comma before it.
        i += ARRAY_END.length();
      } else if (Character.isLetter(c)) {
        int start = i;
        while (i < python.length() && Character.isLetter(python.charAt(i))) {
          i++;
        }
        String word = python.substring(start, i);
        json.append(WORDS.getOrDefault(word, word));
      } else {
        // NumPy puts no commas between elements.
        boolean next = c == '{' && !json.isEmpty() && json.charAt(json.length() - 1) == '}';
        json.append(next ? "," : "").append(Character.isWhitespace(c) ? "" : c);
        i++;
      }
    }
    return json.toString();
  }

  /** Copies the string that begins at an index, and returns the index after it. */
  private static int string(String python, int start, StringBuilder json) {
    char quote = python.charAt(start);
    json.append(quote);
    int i = start + 1;
    while (i < python.length() && python.charAt(i) != quote) {
      int digits = python.startsWith("\\x", i) ? 2 : python.startsWith("\\U", i) ? 8 : 0;
      int end = Math.min(python.length(), i + digits + (python.charAt(i) == '\\' ? 2 : 1));
      String hex = python.substring(Math.min(end, i + 2), end);
      if (digits > 0 && hex.matches("\\p{XDigit}{2}|00(0\\p{XDigit}|10)\\p{XDigit}{4}")) {
        for (char unit : Character.toChars(HexFormat.fromHexDigits(hex))) {
          json.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      } else {
        json.append(python, i, end);
      }
      i = end;
    }
    json.append(i < python.length() ? quote : "");
    return i + 1;
  }
}
