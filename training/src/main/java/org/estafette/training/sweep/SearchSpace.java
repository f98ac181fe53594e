package org.estafette.training.sweep;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.algorithm.search.RandomSearch;
import org.estafette.training.config.setting.ConfigException;

/** The ranges of a sweep, and the values that its trials get. */
public record SearchSpace(List<KeyRange> ranges, RandomSearch search) implements Design {
  /** A value may suit only some values of the other keys, so it is checked with several. */
  private static final int COMPANIONS = 20;

  /** Reads the ranges, and refuses a malformed one or two for the same key. */
  public static SearchSpace of(List<String> ranges, long seed) {
    List<KeyRange> parsed = ranges.stream().map(KeyRange::parse).toList();
    Set<String> keys = new HashSet<>();
    for (KeyRange range : parsed) {
      if (!keys.add(range.key())) {
        throw new ConfigException("--range " + range.key() + " is given twice (expected it once)");
      }
    }
    return new SearchSpace(parsed, new RandomSearch(seed));
  }

  @Override
  public Map<String, String> values(int trial) {
    Map<String, String> values = new LinkedHashMap<>();
    ranges.forEach(range -> values.put(range.key(), range.draw(search, trial)));
    return values;
  }

  @Override
  public List<String> columns() {
    return ranges.stream().map(KeyRange::key).toList();
  }

  @Override
  public double size() {
    return ranges.stream().mapToDouble(KeyRange::size).reduce(1, (a, b) -> a * b);
  }

  /**
   * Checks that each end and each choice is allowed, alone or with some values of the other keys.
   *
   * @param reader reads the configuration with these settings, and throws if it is not valid
   * @throws ConfigException for the first value that is not
   */
  public void check(Consumer<Map<String, String>> reader) {
    for (KeyRange range : ranges) {
      for (String value : range.extremes()) {
        try {
          reader.accept(Map.of(range.key(), value));
        } catch (ConfigException alone) {
          if (ranges.size() == 1 || !fitsOthers(range.key(), value, reader)) {
            String why = String.valueOf(alone.getMessage());
            String origin = "--range " + range.key();
            String named = why.replace("--set " + range.key(), origin);
            throw new ConfigException(
                named.equals(why) ? origin + " with the value " + value + ": " + why : named,
                alone);
          }
        }
      }
    }
  }

  private boolean fitsOthers(String key, String value, Consumer<Map<String, String>> reader) {
    for (int trial = 1; trial <= COMPANIONS; trial++) {
      Map<String, String> values = values(trial);
      values.put(key, value);
      try {
        reader.accept(values);
        return true;
      } catch (ConfigException e) {
        // The next values may suit it.
      }
    }
    return false;
  }
}
