package org.estafette.format.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * The names and shapes of a model's tensors in few words, such as {@code
 * "model.layers.{0-2,4}.mlp.experts.{0-127}.up_proj.weight": [768, 2048]}.
 */
final class TensorRanges {
  /** By name, with layer 2 before layer 10. */
  static final Comparator<String> ORDER = TensorRanges::compare;

  /** A bound on the tensors of a model; the largest models have about 100,000. */
  private static final int MAX_TENSORS = 1_000_000;

  // A coordinator chooses the text, so nothing in it may multiply without a bound.
  private static final int MAX_NAME = 2000;
  private static final int MAX_RANGES = 8;
  private static final int MAX_AXES = 8;
  private static final long MAX_CHARACTERS = 50_000_000;

  private static final Pattern RANGES = Pattern.compile("\\{([\\d,-]+)}");
  private static final Pattern RANGE = Pattern.compile("(\\d{1,6})(?:-(\\d{1,6}))?");

  private record Entry(List<String> parts, List<Integer> shape) {
    Entry with(int index, String part) {
      List<String> changed = new ArrayList<>(parts);
      changed.set(index, part);
      return new Entry(changed, shape);
    }
  }

  private TensorRanges() {}

  static List<String> parts(String name) {
    return List.of(name.split("\\.", -1));
  }

  static boolean isNumber(String part) {
    boolean digits = !part.isEmpty() && part.length() <= 6;
    for (int i = 0; digits && i < part.length(); i++) {
      digits = part.charAt(i) >= '0' && part.charAt(i) <= '9';
    }
    return digits && (part.length() == 1 || part.charAt(0) != '0');
  }

  private static int compare(String one, String other) {
    int i = 0;
    while (i < one.length() && i < other.length() && one.charAt(i) == other.charAt(i)) {
      i++;
    }
    int longer = Integer.compare(digitsAt(one, i), digitsAt(other, i));
    return longer != 0 ? longer : one.compareTo(other);
  }

  private static int digitsAt(String name, int from) {
    int end = from;
    while (end < name.length() && Character.isDigit(name.charAt(end))) {
      end++;
    }
    return end - from;
  }

  /**
   * @param shapes in {@link #ORDER}
   * @throws IllegalArgumentException if a name would be taken for a range
   */
  static ObjectNode write(SortedMap<String, List<Integer>> shapes) {
    List<Entry> entries = new ArrayList<>();
    shapes.forEach((name, shape) -> {
      Require.argument(!name.contains("{"), "a tensor is named %s (expected no braces)", name);
      entries.add(new Entry(parts(name), shape));
    });
    List<Entry> merged = entries;
    int longest = entries.stream().mapToInt(e -> e.parts().size()).max().orElse(0);
    for (int index = longest - 1; index >= 0; index--) {
      merged = merge(merged, index);
    }
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    merged.forEach(e -> e.shape().forEach(json.putArray(String.join(".", e.parts()))::add));
    return json;
  }

  /** Joins the entries that differ only in a number at that place. */
  private static List<Entry> merge(List<Entry> entries, int index) {
    Map<Entry, List<Integer>> groups = new LinkedHashMap<>();
    for (Entry e : entries) {
      if (index < e.parts().size() && isNumber(e.parts().get(index))) {
        groups
            .computeIfAbsent(e.with(index, "{}"), _ -> new ArrayList<>())
            .add(Integer.parseInt(e.parts().get(index)));
      } else {
        groups.put(e, List.of());
      }
    }
    List<Entry> merged = new ArrayList<>();
    groups.forEach(
        (e, numbers) -> merged.add(numbers.isEmpty() ? e : e.with(index, ranges(numbers))));
    return merged;
  }

  private static String ranges(List<Integer> numbers) {
    int[] sorted = numbers.stream().mapToInt(Integer::intValue).sorted().toArray();
    if (sorted.length == 1) {
      return String.valueOf(sorted[0]);
    }
    StringJoiner text = new StringJoiner(",", "{", "}");
    int first = 0;
    for (int i = 0; i < sorted.length; i++) {
      if (i + 1 == sorted.length || sorted[i + 1] != sorted[i] + 1) {
        text.add(first == i ? String.valueOf(sorted[i]) : sorted[first] + "-" + sorted[i]);
        first = i + 1;
      }
    }
    return text.toString();
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  static SortedMap<String, List<Integer>> read(JsonNode json) {
    // Sorted last, so that too many names are refused before they are compared.
    Map<String, List<Integer>> shapes = new LinkedHashMap<>();
    long room = MAX_CHARACTERS;
    for (Map.Entry<String, JsonNode> e : json.properties()) {
      checkName(e.getKey());
      JsonNode sizes = e.getValue();
      if (!sizes.isArray()
          || sizes.size() > MAX_AXES
          || sizes.valueStream().anyMatch(n -> !n.isInt() || n.intValue() < 1)) {
        throw new IllegalArgumentException(
            Texts.format(
                "tensor %s has the shape %s (expected a list of at most %s sizes)",
                e.getKey(), sizes, MAX_AXES));
      }
      room = expand(e.getKey(), sizes.valueStream().map(JsonNode::intValue).toList(), shapes, room);
    }
    SortedMap<String, List<Integer>> sorted = new TreeMap<>(ORDER);
    sorted.putAll(shapes);
    return sorted;
  }

  private static void checkName(String name) {
    long ranges = name.chars().filter(c -> c == '{').count();
    Require.argument(
        name.length() <= MAX_NAME && ranges <= MAX_RANGES,
        "the name of tensor %.80s has %d characters and %d ranges (expected at most %d and"
            + " %d)",
        name,
        name.length(),
        ranges,
        MAX_NAME,
        MAX_RANGES);
  }

  /**
   * @param room the characters that further names may have together
   * @return what is left of it
   */
  private static long expand(
      String name, List<Integer> shape, Map<String, List<Integer>> all, long room) {
    Matcher ranges = RANGES.matcher(name);
    if (!ranges.find()) {
      Require.argument(
          all.put(name, shape) == null && all.size() <= MAX_TENSORS && name.length() <= room,
          "tensor %s is one too many (expected each once, and at most a million, with 50 MB of"
              + " names)",
          name);
      return room - name.length();
    }
    long left = room;
    for (String text : ranges.group(1).split(",", -1)) {
      Matcher range = RANGE.matcher(text);
      boolean valid = range.matches();
      int first = valid ? Integer.parseInt(range.group(1)) : 0;
      int last = valid && range.group(2) != null ? Integer.parseInt(range.group(2)) : first;
      Require.argument(valid && last >= first, "tensor %s (expected ranges such as {0-2,4})", name);
      for (int n = first; n <= last; n++) {
        String one = name.substring(0, ranges.start()) + n + name.substring(ranges.end());
        left = expand(one, shape, all, left);
      }
    }
    return left;
  }
}
