package org.estafette.training.config.setting;

import java.math.BigDecimal;

/** Writes the numbers of settings as people do. */
public final class DecimalText {
  private DecimalText() {}

  /** 0.0002, where Java would write 2.0E-4. */
  public static String of(double value) {
    return Math.abs(value) < 10
        ? BigDecimal.valueOf(value).stripTrailingZeros().toString()
        : String.valueOf(value);
  }

  /** A finite number with neither an exponent nor trailing zeros. */
  public static String plain(double value) {
    return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }
}
