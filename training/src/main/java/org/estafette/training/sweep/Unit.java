package org.estafette.training.sweep;

import java.time.Duration;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.training.config.setting.DecimalText;
import org.estafette.training.config.setting.WholeNumber;
import org.jspecify.annotations.Nullable;

/** What the ends of an interval measure. */
enum Unit {
  SECONDS("s"),
  MEBIBYTES("MiB"),
  NONE("");

  private static final Option<Duration> DURATION = Option.duration("", "0s", Range.ANY, "");
  private static final Option<Long> SIZE = Option.bytes("", "0", "");

  /** Follows a value. */
  final String symbol;

  Unit(String symbol) {
    this.symbol = symbol;
  }

  /** The number of these units; null if the text is no such quantity. */
  @Nullable Double read(String text) {
    return switch (this) {
      case SECONDS -> {
        Duration duration = DURATION.read(text);
        yield duration == null ? null : duration.toNanos() / 1e9;
      }
      case MEBIBYTES -> {
        Long bytes = SIZE.read(text);
        yield bytes == null ? null : bytes / 1048576.0;
      }
      case NONE -> {
        try {
          yield isPlain(text) ? Double.parseDouble(text) : (double) WholeNumber.parse(text);
        } catch (NumberFormatException e) {
          yield null;
        }
      }
    };
  }

  String write(double value) {
    return DecimalText.plain(value) + symbol;
  }

  /** Whether it is a number without a unit. */
  static boolean isPlain(String text) {
    return text.matches("[-+]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][-+]?[0-9]+)?");
  }
}
