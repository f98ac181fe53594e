package org.estafette.algorithm.mailbox;

import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.notice.Require;

/**
 * What a mailbox policy can know about the run.
 *
 * @param capacity how many updates may wait
 * @param period N, pushes between two momentum refreshes
 * @param values other keys of the mailbox's configuration section
 */
@API(status = API.Status.STABLE)
public record QueueOptions(int capacity, int period, Map<String, String> values) {
  /** The option that every mailbox has. */
  public static final Option<Integer> CAPACITY =
      Option.integer("capacity", 1024, Range.atLeast(1), "Updates that may wait.");

  /**
   * @throws IllegalArgumentException if capacity or period is below 1
   */
  public QueueOptions {
    Require.argument(capacity >= 1, "capacity=%s (expected >= 1)", capacity);
    Require.argument(period >= 1, "period=%s (expected >= 1)", period);
    values = Map.copyOf(values);
  }

  /**
   * The value of an option that the policy declares.
   *
   * @throws IllegalArgumentException if the given value is not allowed
   */
  public <T> T get(Option<T> option) {
    return get(values, option);
  }

  private static <T> T get(Map<String, String> values, Option<T> option) {
    String given = values.get(option.name());
    Map<String, String> own = given == null ? Map.of() : Map.of(option.name(), given);
    return OptionValues.of(List.of(option), own).get(option);
  }

  /**
   * The options in a mailbox's configuration section.
   *
   * @throws IllegalArgumentException if its capacity is not allowed
   */
  public static QueueOptions of(Map<String, String> section, int period) {
    return new QueueOptions(get(section, CAPACITY), period, section);
  }

  public static QueueOptions of(int capacity, int period) {
    return new QueueOptions(capacity, period, Map.of());
  }
}
