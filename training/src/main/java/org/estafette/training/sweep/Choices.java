package org.estafette.training.sweep;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.search.Prior;
import org.estafette.algorithm.search.RandomSearch;
import org.estafette.notice.Require;

/** Values that are equally likely. */
record Choices(String key, List<String> values) implements KeyRange {
  Choices {
    Require.argument(
        !values.contains("") && Set.copyOf(values).size() >= values.size(),
        "expected different values between the commas");
  }

  /** Splits at the commas outside of brackets and quotes, so that a value may be a list. */
  static List<String> split(String text) {
    List<String> values = new ArrayList<>();
    int depth = 0;
    int from = 0;
    boolean quoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"') {
        quoted = !quoted;
      } else if (quoted) {
        i += c == '\\' ? 1 : 0;
      } else if (c == '[' || c == '{') {
        depth++;
      } else if (c == ']' || c == '}') {
        depth--;
      } else if (c == ',' && depth == 0) {
        values.add(text.substring(from, i).strip());
        from = i + 1;
      }
    }
    values.add(text.substring(from).strip());
    return List.copyOf(values);
  }

  @Override
  public String draw(RandomSearch search, int trial) {
    return values.get((int) search.value(trial, key, Prior.index(values.size())));
  }

  @Override
  public List<String> extremes() {
    return values;
  }

  @Override
  public double size() {
    return values.size();
  }

  @Override
  public double position(String value) {
    return values.indexOf(value);
  }

  @Override
  public String describe() {
    return "one of " + String.join(", ", values);
  }
}
