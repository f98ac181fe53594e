package org.estafette.training.sweep;

import java.util.List;
import org.estafette.algorithm.search.RandomSearch;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;

/** The values that a sweep tries for one key. Values are text, as {@code --set} takes them. */
public sealed interface KeyRange permits Interval, Choices {
  /**
   * Reads {@code key=low..high}, {@code key=log:low..high} or {@code key=a,b,c}.
   *
   * @throws ConfigException if it is none of these
   */
  static KeyRange parse(String given) {
    int at = given.indexOf('=');
    try {
      if (at > 0) {
        String key = ConfigReader.shortName(given.substring(0, at).strip());
        String values = given.substring(at + 1).strip();
        List<String> choices = Choices.split(values);
        if (choices.size() > 1) {
          return new Choices(key, choices);
        }
        if (values.contains("..")) {
          return Interval.parse(key, values);
        }
      }
      throw new IllegalArgumentException(
          "expected key=low..high, key=log:low..high or key=a,b,c; a single value belongs in"
              + " --set");
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--range " + given + " (" + e.getMessage() + ")", e);
    }
  }

  /** Without {@code estafette.}. */
  String key();

  /** The value in a trial. */
  String draw(RandomSearch search, int trial);

  /** The values to check before the first trial: both ends, or every choice. */
  List<String> extremes();

  /** How many values there are; infinite for real numbers. */
  double size();

  /** Where a value lies on the axis of a chart. */
  double position(String value);

  /** The distribution, in words. */
  String describe();
}
