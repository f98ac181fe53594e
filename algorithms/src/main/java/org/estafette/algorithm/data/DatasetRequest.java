package org.estafette.algorithm.data;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a {@link DatasetProvider} opens a dataset.
 *
 * @param options the configuration's {@code data.options}, as text, with {@code data.path} as
 *     "path"
 * @param shards number of training shards
 * @param sequenceLength tokens of a sequence, for datasets of text
 * @param seed seeds all random choices
 * @param partition how the data is assigned to the shards: {@code data.partition}
 * @param values of the options that {@link DatasetProvider#methodInfo} declares
 * @param notices receives notices for the user, one sentence each
 * @param measuring whether the data is only for evaluation, so that all of it is validation data
 * @param folder where a dataset may keep files between runs; run folders are in it, too
 * @param batching how batches are made of the samples: {@code data.order} and {@code
 *     data.pack-tokens}
 */
@API(status = API.Status.STABLE)
public record DatasetRequest(
    Map<String, String> options,
    int shards,
    int sequenceLength,
    long seed,
    Partition partition,
    OptionValues values,
    ReadProgress progress,
    Consumer<String> notices,
    boolean measuring,
    String folder,
    Batching batching) {
  public DatasetRequest {
    options = Map.copyOf(options);
  }

  /** The value of an option that the dataset declares. */
  public <T> T get(Option<T> option) {
    return values.get(option);
  }

  /**
   * A text option.
   *
   * @throws IllegalArgumentException if it is missing
   */
  public String text(String name) {
    String value = options.get(name);
    if (value == null) {
      throw new IllegalArgumentException(
          "dataset option " + name + " is missing (options given: " + options.keySet() + ")");
    }
    return value;
  }

  /** A text option, or the default if it is missing. */
  public String text(String name, String defaultValue) {
    return options.getOrDefault(name, defaultValue);
  }

  /**
   * An integer option, or the default if it is missing.
   *
   * @throws IllegalArgumentException if it is not an integer
   */
  public int integer(String name, int defaultValue) {
    return parsed(name, defaultValue, Integer::valueOf, "a whole number");
  }

  /**
   * A numeric option, or the default if it is missing.
   *
   * @throws IllegalArgumentException if it is not a number
   */
  public double number(String name, double defaultValue) {
    return parsed(name, defaultValue, Double::valueOf, "a number");
  }

  private <T> T parsed(String name, T defaultValue, Function<String, T> parse, String expected) {
    @Nullable String value = options.get(name);
    if (value == null) {
      return defaultValue;
    }
    try {
      return parse.apply(value.strip());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "dataset option " + name + "=" + value + " (expected " + expected + ")", e);
    }
  }
}
